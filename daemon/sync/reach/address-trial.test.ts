import { expect, it } from 'vitest';
import { instanceRow } from '../../api/control/samples.fixture.ts';
import { serviceKeyText, withoutVersion } from '../../model/service.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { Prober } from '../peers/prober.ts';
import { createAddressTrial } from './address-trial.ts';

const base = instanceRow(1);
const idOf = (name: string): string => withoutVersion(serviceKeyText({ ...base.key, name }));

/** Opens no connection. Port 1 refuses, and 10.9.0.1 is outside the allowed networks. */
function setUp(services: Record<string, readonly string[]>) {
  const asked: string[] = [];
  const clock = new VirtualClock();
  const prober = new Prober(clock, {
    mayProbe: (_site, host) => host !== '10.9.0.1',
    async connect({ host, port }) {
      asked.push(`${host}:${port}`);
      return port === 1 ? 'refused' : 'open';
    },
  });
  const rows = Object.entries(services).map(([name, addresses]) => ({
    ...base,
    key: { ...base.key, name },
    instance: { ...base.instance, endpoints: addresses.map((address) => `rest://${address}`) },
  }));
  const trial = createAddressTrial({ prober, clock }, { noteTrial: () => undefined }, () => rows);
  const run = (...names: string[]) =>
    trial.tryAddresses(names.map(idOf), undefined, new AbortController().signal);
  return { asked, run };
}

it('tries only the allowed addresses of the service, anew for each request', async () => {
  const { asked, run } = setUp({
    a: ['10.9.0.1:80', '10.0.0.1:80', '10.0.0.1:1'],
    b: ['10.0.0.2:80'],
  });
  for (const { addresses } of await Promise.all([run('a'), run('a')])) {
    expect(addresses.map(({ result }) => result)).toEqual(['open', 'refused', 'never']);
  }
  expect(asked).toEqual(['10.0.0.1:80', '10.0.0.1:1', '10.0.0.1:80', '10.0.0.1:1']);
});

it('limits a request, and still tries each service', async () => {
  const many = Array.from({ length: 200 }, (_, index) => `10.0.1.${index}:80`);
  const { asked, run } = setUp({ a: many, b: ['10.0.0.2:80'] });
  expect((await run('a', 'b')).omitted).toBe(73);
  expect(asked).toHaveLength(128);
  expect(asked).toContain('10.0.0.2:80');
});
