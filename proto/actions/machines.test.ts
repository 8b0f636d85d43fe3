// The plans of removing and replacing a machine, for pools that the tests with real daemons do not have.

import { expect, it } from 'vitest';
import type { ConfigChange, ManagedSite } from '../gen/syncer/control/v1/control.ts';
import { createTranslator } from '../text/translate.ts';
import type { AnyAction, Daemon } from './action.ts';
import type { Fleet } from './fleet.ts';
import { removeMachine } from './remove-machine.ts';
import { replaceMachine } from './replace-machine.ts';
import { planAt } from './run.ts';

const siteOf = (name: string, changes: ConfigChange[] = [], more: object = {}) =>
  ({
    name,
    role: 'administrator',
    connected: true,
    report: { dialsOut: name.startsWith('edge'), syncers: [], registryAddress: '10.0.0.5' },
    settings: { changes },
    ...more,
  }) as unknown as ManagedSite;

/** The workstation `ops` is behind NAT, and the edges are limited. */
function fleetOf(...managed: ManagedSite[]): Fleet {
  const sites = managed.map(({ name }) => name);
  const limited = { names: sites.filter((name) => name.startsWith('edge')), related: [] };
  const daemon = {
    state: async () => ({
      identity: { cluster: 'ops', dialsOut: true },
      members: {
        members: managed.map(({ name, connected }) => ({
          cluster: name,
          status: connected ? 'alive' : 'failed',
          tags: { 'syncer-version': name === 'old' ? '0.5.0' : '0.6.0' },
        })),
      },
      pool: { standing: 'closed', sites, expelled: [], workstations: { names: ['ops'] }, limited },
    }),
    services: async () => ({ rows: [] }),
    withdraw: async () => ({ copies: 0 }),
  } as unknown as Daemon;
  return { daemonAt: () => daemon, managed: async () => managed };
}

const planOf = (action: AnyAction) => planAt(action, {} as never, createTranslator('en'));
const pinned = [{ key: 'peers.relayThrough', valueJson: '["hub"]' }];

it.each([
  ['the only one', [siteOf('edge')], 'refused'],
  ['the only one that an edge may use', [siteOf('hub-2'), siteOf('edge', pinned)], 'refused'],
  ['one of two', [siteOf('hub-2'), siteOf('edge')], undefined],
])('judges the removal of a running hub that is %s', async (_name, others, kind) => {
  const { summary } = await planOf(removeMachine('hub', fleetOf(siteOf('hub'), ...others)));
  expect(summary.kind).toBe(kind);
});

it.each([
  [true, 'hub'],
  [false, 'ops'],
])('says what the successor of the only hub needs (running: %s)', async (connected, name) => {
  const fleet = fleetOf(siteOf('hub', [], { connected }), siteOf('edge'));
  const { plan, summary } = await planOf(replaceMachine({ site: 'hub', addresses: [] }, fleet));
  expect(plan).toMatchObject({ inviter: { name } });
  expect(summary.warnings?.join()).toContain('needs its address or DNS name');
  expect(summary.warnings?.join().includes('behind NAT')).toBe(!connected);
});

it('puts no line break and no other flag from a site into the line', async () => {
  const changes = [
    { key: 'guard.count', valueJson: '7\n--upgrade-key\nKEY' },
    { key: 'guard.share', valueJson: '\n0.5\n' },
    { key: 'a\n--upgrade-key', valueJson: '1' },
    { key: 'registry.addresses', valueJson: JSON.stringify(['http://a\n--upgrade-key']) },
  ];
  const fleet = fleetOf(siteOf('hub'), siteOf('edge', changes));
  const { plan } = await planOf(replaceMachine({ site: 'edge', addresses: [] }, fleet));
  expect(plan).toMatchObject({
    settings: ['guard.share=0.5'],
    missing: ['guard.count'],
    registry: expect.not.stringContaining('\n'),
  });
});

it('warns if the rules of the former machine are not known', async () => {
  const fleet = fleetOf(siteOf('hub'), siteOf('edge', [], { settings: undefined }));
  const { summary } = await planOf(replaceMachine({ site: 'edge', addresses: [] }, fleet));
  expect(summary.warnings).toEqual([expect.stringContaining('starts paused')]);
});

it.each([
  ['removal', (fleet: Fleet) => removeMachine('old', fleet)],
  ['replacement', (fleet: Fleet) => replaceMachine({ site: 'old', addresses: [] }, fleet)],
])('promises no stop of 0.5.0 in a %s', async (_name, actionAt) => {
  const summaryIf = async (connected: boolean) =>
    (await planOf(actionAt(fleetOf(siteOf('hub'), siteOf('old', [], { connected }))))).summary;
  expect(await summaryIf(true)).toMatchObject({
    kind: 'refused',
    lines: [expect.stringContaining('Upgrade it or stop it first')],
  });
  expect((await summaryIf(false)).warnings?.[0]).toContain('does not stop by itself');
});
