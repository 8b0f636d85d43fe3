import { describe, expect, it, vi } from 'vitest';
import { systemClock } from '../../../support/clock.ts';
import { fenced } from '../../background-writes.fixture.ts';
import { encodeInstance } from './codec.ts';
import { Converter } from './conversion.ts';
import { currentGeneration } from './negotiation.ts';
import { identityFor } from './service-id.ts';
import { copyOf, never, orders } from './site.fixture.ts';
import { decodeSettings, type NacosInstance } from './wire.ts';

const copy = encodeInstance(copyOf(1), identityFor(orders, ['default']), undefined);
const cluster = { healthChecker: { type: 'TCP' }, metadata: {}, useInstancePortForCheck: true };
const untouched = {
  protectThreshold: 0,
  selector: { type: 'none' },
  metadata: {},
  clusterMap: { DEFAULT: cluster },
};

async function convert(settings: object, listed: readonly NacosInstance[] = [copy]) {
  const reregister = vi.fn(() => Promise.resolve(true));
  const value = decodeSettings({ ...untouched, ...settings });
  const converter = new Converter({
    api: {
      settingsOf: () => Promise.resolve({ ok: true, value }),
      deleteService: vi.fn(),
      generation: () => currentGeneration,
    },
    registrar: { list: () => Promise.resolve({ ok: true, value: listed }), reregister },
    background: fenced().background,
    clock: systemClock,
  });
  await converter.convert(copy, false, never);
  const causes = converter.unconverted.map(({ cause }) => cause);
  return { isConverted: reregister.mock.calls.length > 0, causes };
}

describe('a service of the wrong type', () => {
  it('is converted only if it holds nothing but copies', async () => {
    expect(await convert({})).toEqual({ isConverted: true, causes: [] });
    const native = { ...copy, ip: '10.1.0.1', metadata: {} };
    expect(await convert({}, [copy, native])).toEqual({ isConverted: false, causes: [] });
  });

  it.each([
    { protectThreshold: 0.5 },
    { metadata: { owner: 'shop' } },
    { selector: { type: 'label' } },
    { clusterMap: { DEFAULT: { ...cluster, useInstancePortForCheck: false } } },
    { clusterMap: undefined, clusters: [{ healthChecker: { type: 'NONE' } }] },
  ])('stays if an operator has set %j', async (settings) => {
    expect(await convert(settings)).toEqual({ isConverted: false, causes: ['configured'] });
  });
});
