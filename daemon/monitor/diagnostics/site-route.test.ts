// The self-checks where sites dial out.

import { expect, it } from 'vitest';
import { renderText } from '../../../proto/status/health.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import { peerStatus, syncStatus } from '../../api/control/samples.fixture.ts';
import type { SiteRoute } from '../../mesh/directory/types.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import type { CheckContext } from './check.ts';
import type { OtherSite } from './check.ts';
import { runChecks } from './run-checks.ts';
import { findingByRoute } from './site-route.ts';

interface Pool {
  readonly dialsOut?: boolean;
  readonly refusesRelay?: boolean;
  readonly through?: readonly string[];
  readonly isStopped?: boolean;
  readonly sites: Readonly<Record<string, Partial<SiteRoute>>>;
}

/** Returns `status text remedy` by check. Nothing listens at the sites' addresses, so a probe would show. */
async function run(
  { dialsOut = true, refusesRelay, through = [], isStopped = false, sites }: Pool,
  ids = ['peers', 'relays'],
) {
  const usual = { dialsOut: false, isLinked: true, relays: [], isDirect: false, isOlder: false };
  const routes = new Map(
    Object.entries(sites).map(([name, route]) => [
      name,
      { ...usual, refusesRelay: false, syncers: 1, failures: [], ...route },
    ]),
  );
  const others = [...routes].map(([site, route]): OtherSite => {
    const who = route.dialsOut === true ? 'there' : dialsOut ? 'here' : undefined;
    const syncers = [{ node: site, rpc: '127.0.0.1:1', tls: true, dialsOut: who } as const];
    return { cluster: site, syncers, ...(route.isLinked && { stream: { clock: undefined } }) };
  });
  const peers = [...routes].map(([site, { isLinked }]) =>
    peerStatus({ cluster: site, link: isLinked ? 'connected' : 'silent' }),
  );
  const running = {
    securityMode: 'closed',
    members: [],
    through,
    sync: syncStatus({ peers }),
    routes: { dialsOut, refusesRelay, sites: routes },
  };
  const everywhere = { host: '0.0.0.0', port: 1 };
  const context = {
    clock: new VirtualClock(),
    bind: everywhere,
    rpc: everywhere,
    joinAddresses: ['127.0.0.1:1'],
    others: { sites: others },
    running: isStopped ? undefined : running,
  } as unknown as CheckContext;
  const results = await Array.fromAsync(runChecks(context, ids, new AbortController().signal));
  const english = createTranslator('en');
  return Object.fromEntries(
    results.map(({ id, status, text, remedy }) => [
      id,
      [status, ...[text, remedy].flatMap((one) => (one ? renderText(one, english, 0) : []))].join(
        ' ',
      ),
    ]),
  );
}

const edge = { dialsOut: true, relays: ['hub'] };
const failures = [{ site: 'hub', address: 'hub:443', reason: 'the proxy answers 403', atMs: 0 }];

it('finds no fault in ports that cannot be reached', async () => {
  const found = await run({ sites: { hub: {}, spare: { relays: ['hub'] }, lab: edge } }, [
    'peers',
    'relays',
    'firewall',
    'advertise-address',
    'join-ports',
  ]);
  expect(Object.values(found).filter((text) => !/^(ok|skipped) /.test(text))).toEqual([]);
  expect(found['peer:lab']).toMatch(/^ok Connected \(dials out, through hub\)/);
  expect(found.relays).toBe('ok This site dials out. It needs no open port and no UDP.');
});

it.each<[string, RegExp, Pool]>([
  ['relays', /^ok .*Only hub can relay/, { sites: { hub: {}, lab: edge } }],
  [
    'relays',
    /^warn Relaying is turned off at beijing/,
    { dialsOut: false, refusesRelay: true, sites: { lab: edge, shop: edge } },
  ],
  [
    'relays',
    /^ok /,
    { dialsOut: false, refusesRelay: true, sites: { hub: {}, lab: edge, shop: edge } },
  ],
  ['relays', /no UDP.$/, { sites: { hub: { syncers: 3 }, lab: edge } }],
  [
    'relays',
    /^warn Relaying is turned off at hub/,
    { sites: { hub: { refusesRelay: true }, lab: { isLinked: false } } },
  ],
  [
    'relays',
    /^warn .*peers.through names gone.*1 relay is left/,
    { through: ['hub', 'gone'], sites: { hub: {} } },
  ],
  [
    'relays',
    /^fail .*hub:443 failed: the proxy answers 403/,
    { sites: { hub: { isLinked: false, failures } } },
  ],
  [
    'relays',
    /^fail The clock of beijing.*NTP/,
    { sites: { hub: { isLinked: false, clockAheadMs: -3e8 } } },
  ],
  [
    'peer:lab',
    /^warn The clock of lab/,
    { dialsOut: false, sites: { lab: { isLinked: false, clockAheadMs: 3e8 } } },
  ],
  [
    'peer:hub',
    /^warn There is no route.*answers 403/,
    { sites: { hub: { isLinked: false, failures } } },
  ],
  [
    'peer:lab',
    /^warn It dials out.*syncer expel lab/,
    { dialsOut: false, sites: { lab: { ...edge, isLinked: false } } },
  ],
  [
    'peer:old',
    /^warn Its RPC port.*syncer doctor” at old/,
    { sites: { hub: {}, old: { isLinked: false, isOlder: true } } },
  ],
  ['peer:hub', /^skipped .*this site dials out/, { isStopped: true, sites: { hub: {} } }],
  ['peers', /^skipped/, { isStopped: true, sites: { hub: {} } }],
])('reports for %s: %s', async (id, expected, pool) => {
  expect((await run(pool))[id]).toMatch(expected);
});

it('names one reason once, and no version, for a site of this version that is cut off', async () => {
  const dialled = ['hub:443', 'hub:444'].map((address) => ({
    site: 'hub',
    address,
    reason: 'it hangs',
    atMs: 0,
  }));
  const found = await run({ sites: { spare: {}, hub: { isLinked: false, failures: dialled } } });
  expect(found['peer:hub']).toContain('hub:443, hub:444 failed: it hangs.');
  expect(found['peer:hub']).not.toContain('version');
});

it.each(['peer:hub', 'peers', 'relays'])(
  'names a failed handshake with the hub in %s',
  async (id) => {
    const refused = [{ ...failures[0]!, reason: 'the TLS handshake failed: wrong version number' }];
    const found = await run({ sites: { hub: { isLinked: false, failures: refused } } });
    expect(found[id]).toContain('The port is open, but the TLS handshake fails.');
  },
);

it('does not advise about TLS for a hub that was stopped', () => {
  const route = { isLinked: false, failures: [{ ...failures[0], reason: 'connect ECONNRESET' }] };
  const routes = {
    dialsOut: true,
    sites: new Map([['hub', route as unknown as SiteRoute]]),
    uplink: undefined,
  };
  const remedyOf = (hasLeft: boolean) =>
    findingByRoute({ cluster: 'hub', syncers: [], hasLeft }, routes)?.remedy?.key;
  expect(remedyOf(false)).toBe('health.route-remedy.handshake');
  expect(remedyOf(true)).toBe('health.route-remedy.hub-left');
});
