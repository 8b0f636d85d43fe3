// What a site says if it and another one do not reach each other.

import { expect, it } from 'vitest';
import { renderSentence, renderText } from '../../../proto/status/health.ts';
import { poolMember } from '../../api/control/samples.fixture.ts';
import { directoryWith } from '../../mesh/directory/directory.fixture.ts';
import type { RoutingStatus } from '../../mesh/directory/types.ts';
import type { PeerStatus } from '../../sync/types.ts';
import { assess } from './assess.ts';
import { english, input, nowMs, peer, summaryOf } from './input.fixture.ts';
import type { HealthInput } from './input.ts';

const pool = {
  standing: 'closed',
  sites: ['beijing', 'shanghai', 'hub'],
  expelled: [],
  expelledBy: '',
};

function said(shanghai: Partial<PeerStatus>, more: Partial<HealthInput>): string {
  const given = input({ peers: [peer(shanghai)] }, { pool, ...more });
  const found = assess(given);
  const texts = found.flatMap(({ text, remedy }) => [text, remedy]);
  const headline = renderSentence(summaryOf(given.sync, found).sentence, english, nowMs);
  return [headline, ...texts.map((text) => renderText(text, english, nowMs))].join(' ');
}

function atEdge(links: Partial<RoutingStatus> = {}) {
  const none = { dialsOut: true, links: [], sites: new Map(), failures: [] };
  return directoryWith({ admitted: pool.sites, links: { ...none, ...links } }).directory;
}

it('is not in sync with a site that does not import from it', () => {
  expect(said({}, { exportStatuses: [] })).toMatch(/^Not in sync.*shanghai receives nothing/);
  expect(said({ sinceMs: nowMs - 5_000 }, { exportStatuses: [] })).toMatch(/^In sync/);
});

it.each([
  ['connected', /^In sync/],
  ['left', /^Not in sync/],
] as const)('goes by the report %s of a site that may read from another replica', (state, text) => {
  const members = [...input({}).members!, poolMember('bj-2', 'beijing')];
  const links = [{ cluster: 'beijing', state, sinceMs: 0 }];
  expect(said({ links }, { members, exportStatuses: [] })).toMatch(text);
});

it.each([
  [3, 'shanghai', 'beijing'],
  [-3, 'beijing', 'shanghai'],
])('names a clock that is %i days ahead, and not an earlier goodbye', (days, ahead, behind) => {
  const directory = atEdge();
  directory.reportClock('shanghai', days * 86_400_000);
  const text = said({ link: 'left' }, { routes: directory.routes() });
  expect(text).toContain(`The clock of ${ahead} is about 3 days ahead of that of ${behind}`);
  expect(text).not.toContain('deliberately');
});

it('names a hub that does not relay, and suggests no expulsion', () => {
  const link = {
    site: 'hub',
    node: 'hub',
    direction: 'out',
    address: '',
    proxy: undefined,
    relays: false,
    sinceMs: 0,
  } as const;
  const routes = atEdge({
    links: [link],
    sites: new Map([['hub', { dialsOut: false, relays: [] }]]),
  }).routes();
  const text = said({ link: 'connecting', unheard: true }, { routes });
  expect(text).toMatch(/turned off at hub.*peers.relay/);
  expect(text).not.toContain('expel');
});

it('does not call itself the only member while it reaches nobody', () => {
  const members = [poolMember('bj-1', 'beijing')];
  const text = said({ link: 'silent' }, { members, routes: atEdge().routes() });
  expect(text).toContain('If a hub has a new name or a new address');
  expect(text).not.toContain('no other member');
});

it('gives the time of an expulsion, and not that of the last contact', () => {
  const admissions = new Map([
    ['shanghai', { state: 'expelled', sinceMs: nowMs - 20_000 } as const],
  ]);
  expect(said({ link: 'left' }, { admissions })).toMatch(/expelled from the pool 20\ss ago/);
});

it('says how the copies from a former pool go', () => {
  const text = said({ link: 'connecting' }, { pool: { ...pool, sites: ['beijing', 'hub'] } });
  expect(text).toMatch(/not a member of this pool.*syncer retire shanghai/);
});

it('does not blame the port if the handshake fails, in a stream or on a link', () => {
  const reason = 'the TLS handshake failed: wrong version number';
  const failures = [{ site: 'shanghai', address: 'shanghai:443', reason, atMs: 0 }];
  for (const text of [
    said({ link: 'silent', linkReason: reason }, {}),
    said(
      { link: 'connecting', linkReason: reason, sinceMs: 0 },
      { pool: { ...pool, standing: 'open' } },
    ),
    said({ link: 'silent' }, { routes: atEdge({ failures }).routes() }),
  ]) {
    expect(text).toContain('The port is open, but the TLS handshake fails.');
  }
});
