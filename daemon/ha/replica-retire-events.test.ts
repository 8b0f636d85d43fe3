import { expect, it } from 'vitest';
import type { GossipPool } from '../mesh/gossip/pool.ts';
import type { SyncStatus } from '../sync/types.ts';
import { followRetireEvents } from './replica-retire-events.ts';

type PoolEvent = Parameters<Parameters<GossipPool['onEvent']>[0]>[0];

/** Returns the commands that replica `a-1` runs for an event, while the site `back` is connected. */
function commandsFor(payload: string): readonly unknown[] {
  const commands: unknown[] = [];
  const event = { name: 'syncer-close', payload: new TextEncoder().encode(payload) };
  followRetireEvents(
    { cluster: 'a', node: 'a-1' },
    {
      close: (site) => commands.push(['close', site]),
      reopen: (site) => commands.push(['reopen', site]),
      status: () => ({ peers: [{ cluster: 'back', link: 'connected' }] }) as unknown as SyncStatus,
    },
    {
      onEvent(listener) {
        listener({ type: 'user-event', event } as PoolEvent);
        return () => undefined;
      },
    },
  );
  return commands;
}

it.each([
  ['retires a site', '{"of":"a","by":"a-2","site":"b","open":false}', [['close', 'b']]],
  ['withdraws all copies', '{"of":"a","by":"a-2","site":"","open":false}', [['close', undefined]]],
  ['reopens a site', '{"of":"a","by":"a-2","site":"back","open":true}', [['reopen', 'back']]],
  ['keeps a site that is back', '{"of":"a","by":"a-2","site":"back","open":false}', []],
  ['ignores another cluster', '{"of":"c","by":"c-1","site":"b","open":false}', []],
  ['ignores an invalid payload', 'null', []],
])('an event of an older replica: %s', (_name, payload, commands) => {
  expect(commandsFor(payload)).toEqual(commands);
});
