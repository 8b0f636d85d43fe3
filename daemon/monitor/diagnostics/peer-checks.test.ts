import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { renderText } from '../../../proto/status/health.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import type { CheckContext, OtherSites, OtherSite } from './check.ts';
import { runChecks, type SharedRuns } from './run-checks.ts';
import { probeSite } from './site-probe.ts';

const server = createServer((socket) => socket.destroy());
const closed = '127.0.0.1:1';
let open = '';
beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  open = `127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterAll(() => void server.close());

function site(siteName: string, more: object = {}): OtherSite {
  return {
    cluster: siteName,
    syncers: [{ node: siteName, gossip: open, rpc: open, tls: true, ...more }],
  };
}

/** Returns `status text` by check. */
async function run(others: Partial<OtherSites>, clock = new VirtualClock(), shared?: SharedRuns) {
  const healthy: OtherSites = {
    sites: [site('b')],
    rpc: async (siteName) => ({
      kind: 'answered',
      cluster: siteName,
      clock: { offsetMs: 3, errorMs: 1 },
    }),
    ping: async () => ({ udp: true, tcp: true }),
  };
  const context = { clock, others: { ...healthy, ...others } } as unknown as CheckContext;
  const results = await Array.fromAsync(
    runChecks(context, ['peers'], new AbortController().signal, shared),
  );
  const english = createTranslator('en');
  return Object.fromEntries(
    results.map(({ id, status, text }) => [id, `${status} ${renderText(text, english, 0)}`]),
  );
}

it.each<[RegExp, Partial<OtherSites>]>([
  [/^ok .*certificates are accepted.*TCP and UDP.*within 4 ms/, {}],
  [/^warn .*not over UDP/, { ping: async () => ({ udp: false, tcp: true }) }],
  [/^warn .*does not answer a ping/, { ping: async () => ({ udp: false, tcp: false }) }],
  [/^warn .*but does not answer/, { rpc: async () => ({ kind: 'silent' }) }],
  [/^fail .*TLS.*expired/, { rpc: async () => ({ kind: 'refused', detail: 'expired' }) }],
  [
    /^fail Its RPC port .* is open.*does not speak TLS/,
    {
      rpc: async () => ({
        kind: 'refused',
        detail: 'the TLS handshake failed: wrong version number',
      }),
    },
  ],
  [/^fail .*the site c answers/, { rpc: async () => ({ kind: 'answered', cluster: 'c' }) }],
  [/^ok .*clock is unknown/, { rpc: async () => ({ kind: 'answered' }) }],
  [
    /^warn .*9 s behind/,
    { rpc: async () => ({ kind: 'answered', clock: { offsetMs: -9_000, errorMs: 1 } }) },
  ],
])('reports %s', async (expected, others) => {
  expect((await run(others))['peer:b']).toMatch(expected);
});

it('advises starting a site that was stopped, whatever answers at its address', async () => {
  const { remedy } = await probeSite(
    { ...site('b'), hasLeft: true },
    { rpc: async () => ({ kind: 'refused', detail: 'the connection was interrupted' }) },
  );
  expect(remedy?.key).toBe('health.remedy.peer-stopped');
});

it('gives one reason for both ports once', async () => {
  const sites = [site('down', { rpc: closed, gossip: closed })];
  const found = await run({ sites, ping: async () => ({ tcp: false, udp: false }) });
  expect(found['peer:down']).toMatch(
    /^warn Its RPC port [^(]*\([^(]*nor can its gossip port [^(]*$/,
  );
});

it('fails only if no site answers', async () => {
  const down = site('down', { rpc: closed, gossip: closed });
  const unknown = { cluster: 'unknown', syncers: [] };
  expect(await run({ sites: [down, unknown] })).toEqual({
    'peer:down': expect.stringMatching(
      /^warn Its RPC port .* cannot be reached.*gossip port/,
    ) as string,
    'peer:unknown': expect.stringMatching(/^warn Its address is unknown/) as string,
    peers: 'fail None of the 2 other sites answers.',
  });
  expect((await run({ sites: [down, site('b')] })).peers).toBe('warn Answering: 1 of 2.');
  expect((await run({ sites: [{ ...down, stream: { clock: undefined } }] })).peers).toMatch(/^ok/);
  expect((await run({ sites: [] })).peers).toMatch(/^skipped/);
});

it('tries no more sites when its time is up, and says so', async () => {
  const clock = new VirtualClock();
  const sites = Array.from({ length: 200 }, (_, index) => site(`s${index}`, { gossip: undefined }));
  const rpc: OtherSites['rpc'] = async () => {
    clock.advance(30_000);
    return { kind: 'silent' };
  };
  const results = Object.values(await run({ sites, rpc }, clock));
  expect(
    results.filter((text) => text.startsWith('skipped Not checked, because the checks')),
  ).toHaveLength(200 - 64);
});

it('tries a site once for requests that run at the same time', async () => {
  let calls = 0;
  const rpc: OtherSites['rpc'] = async () => ((calls += 1), { kind: 'answered' });
  const shared: SharedRuns = new Map();
  await Promise.all([1, 2, 3].map(() => run({ rpc }, undefined, shared)));
  expect(calls).toBe(1);
  await run({ rpc }, undefined, shared);
  expect(calls).toBe(2);
});
