import { expect, it } from 'vitest';
import { VirtualClock } from '../../../support/virtual-clock.fixture.ts';
import { Cache } from '../../informer/cache.ts';
import { ServerRun } from './server-run.ts';

it.each([
  ['a short outage', 20_000, [], 0],
  [
    'a short outage, if its cache still has what is missing',
    20_000,
    [{ instanceId: 'i' }],
    Infinity,
  ],
  ['an outage in which it has rebuilt its cache', 180_000, [], Infinity],
])(
  'tells whether a running server may have been restored after %s',
  async (_name, awayMs, cached, unbrokenSince) => {
    const clock = new VirtualClock();
    const raw = async (_tenant: unknown, _method: string, path: string) => {
      const instances = path.includes('/health')
        ? [{ instanceId: 'self', timestamp: '1' }]
        : cached;
      return { kind: 'ok', status: 200, headers: {}, body: { instances } } as const;
    };
    const api = { raw, address: '', metrics: async () => ({ ok: true, value: '' }) as const };
    const informer = { cacheOf: () => new Cache<undefined>(), afterGap: true, synced: false };
    const run = new ServerRun({ api, informer, clock, onReplaced: () => undefined }, [
      { domain: 'default', project: 'default' },
    ]);
    run.memory = { known: 2, exported: ['s/i'], endedByMs: clock.nowMs() - awayMs };
    await run.update();
    expect(run.history).toMatchObject({ unbrokenSince });
  },
);
