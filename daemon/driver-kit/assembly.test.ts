import { expect, it, onTestFinished, vi } from 'vitest';
import { seededRandom } from '../support/random.ts';
import { VirtualClock } from '../support/virtual-clock.fixture.ts';
import {
  assembleDriver,
  silentLogger,
  type PluginEnvironment,
  type Sink,
  type Source,
} from './index.ts';

it('leaves the members of a source alone that are not part of the API', async () => {
  const clock = new VirtualClock();
  const environment: Partial<PluginEnvironment> = {
    clock,
    random: seededRandom(1),
    logger: silentLogger,
  };
  const source: Source = {
    list: async () => ({ ok: true, coverage: 'all' }),
    status: () => ({ address: 'here' }),
    facts: () => ({ version: '1', findings: {} }),
  };
  const database = vi.fn();
  Object.defineProperty(source, 'database', { get: database });
  const sink = { services: { kind: 'stored' } } as Sink<never>;
  const settings = { kind: 'sql', pollMinMs: 100, ownersWaitMs: 0 };
  const driver = assembleDriver(environment as PluginEnvironment, settings, () => ({
    source,
    sink,
  }));
  onTestFinished(() => driver.stop());

  const changed = vi.fn();
  driver.start({ changed, condition: () => undefined });
  await clock.advanceAsync(500);
  expect(changed).toHaveBeenCalled();
  expect(database).not.toHaveBeenCalled();
});
