import { expect, it } from 'vitest';
import { unansweredNotes } from '../../../proto/text/query-notes.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import type { SyncEngine } from '../../sync/types.ts';
import { fixtureBackend } from './backend.fixture.ts';
import { answerLookup, decodeAnswer, encodeLookup, lookupQuery } from './lookup.ts';
import type { PoolAccess } from './ports.ts';
import { runQuery } from './query.ts';
import { instanceRow, peerStatus } from './samples.fixture.ts';

/** Returns a backend of beijing. `from` answers its queries, with more instances than fit into one answer. */
function backend(from: string, isForSomeSites = false) {
  const { key, instance } = instanceRow(1);
  const service = {
    ...key,
    serviceId: instance.serviceId,
    description: '',
    level: '',
    alias: '',
    status: '',
    schemas: [],
    paths: [],
    properties: {},
    tags: {},
    framework: undefined,
  };
  const instances = Array.from({ length: 40 }, (_, index) => ({
    ...instance,
    instanceId: `i-${index}`,
  }));
  const origin = from === 'bj-1' ? 'beijing' : 'shanghai';
  const engine: Partial<SyncEngine> = {
    lookup: () => (isForSomeSites ? [] : [{ service, instances }]) as never,
    lookupOffered: (site) => (site === origin ? [{ service, instances }] : []) as never,
  };
  const pool: Partial<PoolAccess> = {
    query: async (name, payload) => {
      const answer = answerLookup(engine as SyncEngine, { name, payload, from });
      return { asked: 1, acks: [from], responses: answer ? [{ from, payload: answer }] : [] };
    },
  };
  return fixtureBackend('/tmp', { engine, pool });
}

const request = { service: 'payments', instance: '', timeoutMs: 0, limit: 0 };

it('has all instances of its own site, which is no peer that could be asked', async () => {
  const { answers } = await runQuery(backend('bj-1'), request);
  expect(answers).toMatchObject([
    { cluster: 'beijing', total: 41, instances: 40, truncated: false },
  ]);
  expect(answers[0]?.hits[0]?.instances).toHaveLength(40);
});

it.each([
  ['bj-1', 'beijing'],
  ['sh-1', 'shanghai'],
])('finds a service that %s offers to some sites only, including this one', async (node, site) => {
  const { answers } = await runQuery(backend(node, true), { ...request, limit: 11 });
  expect(answers).toMatchObject([{ cluster: site, node, instances: 40, truncated: true }]);
  expect(answers[0]?.hits[0]?.instances).toHaveLength(11);
});

it.each([
  ['suspicious-loss', 'lost', 'may have lost data'],
  ['unreachable', 'away', 'cannot be read'],
] as const)(
  'marks an answer as last known while a registry is %s',
  async (reason, cause, words) => {
    const one = backend('sh-1');
    const status = one.sites.status();
    const ask = (more: Partial<typeof status>) =>
      runQuery(
        { ...one, sites: { ...one.sites, status: () => ({ ...status, ...more }) } },
        request,
      );
    expect((await ask({})).lastKnown).toEqual([]);
    const peer = { ...status.peers[0]!, originHealth: 'unknown', originReason: reason } as const;
    const there = await ask({ peers: [peer] });
    expect(there.lastKnown).toEqual([{ cluster: 'shanghai', cause }]);
    expect(unansweredNotes(there, createTranslator('en'))).toContain(
      `The answer of shanghai is only what it last knew: its registry ${words}.`,
    );
    const here = await ask({ condition: { state: 'unknown', reason, detail: '' } });
    expect(here.lastKnown).toEqual([{ cluster: 'beijing', cause }]);
  },
);

it('answers for an unknown service too, so that nobody waits for the timeout', () => {
  const query = { name: lookupQuery, payload: encodeLookup('nothing', ''), from: 'sh-1' };
  expect(decodeAnswer(answerLookup({ lookup: () => [] }, query)!)).toMatchObject({ total: 0 });
});

it('tells nothing over gossip during a pause, and takes the count of the answer over RPC', async () => {
  const one = backend('bj-1');
  const query = { name: lookupQuery, payload: encodeLookup('payments', ''), from: 'bj-1' };
  const payload = answerLookup(one.engine, query, true)!;
  expect(payload).toEqual(answerLookup({ lookup: () => [] }, query, true));
  const outcome = { asked: 1, acks: [], responses: [{ from: 'sh-1', payload }] };
  const engine = { lookupOffered: () => [] };
  const pool = { query: async () => outcome };
  expect((await runQuery(fixtureBackend('/tmp', { engine, pool }), request)).answers).toEqual([]);
});

it('names the sites that were not asked, even one that was stopped on purpose', async () => {
  const one = backend('sh-1');
  const status = one.sites.status();
  const stopped = { ...status.peers[0]!, cluster: 'hub', link: 'left' } as const;
  const sites = { ...one.sites, status: () => ({ ...status, peers: [stopped] }) };
  expect(await runQuery({ ...one, sites }, request)).toMatchObject({
    answered: ['beijing', 'shanghai'],
    silent: expect.arrayContaining(['hub']),
    unasked: ['hub'],
  });
});

it.each([
  ['failed', {}, [{ cluster: 'shanghai', instances: 40 }], []],
  ['failed', { provenEqualMs: 1 }, [], ['shanghai']],
  ['failed', { link: 'silent' }, [], ['shanghai']],
  ['alive', {}, [], ['shanghai']],
] as const)(
  'answers from its present export only for a site that gossip has lost: %s, %o',
  async (health, peer, answers, silent) => {
    const one = backend('sh-1');
    const members = one.pool!.members().map((each) => ({ ...each, status: health }));
    const status = { ...one.sites.status(), peers: [peerStatus(peer)] };
    const query = async () => ({ asked: 0, acks: [], responses: [] });
    const pool = { ...one.pool!, members: () => members, query };
    const sites = { ...one.sites, status: () => status };
    expect(await runQuery({ ...one, pool, sites }, request)).toMatchObject({ answers, silent });
  },
);

it('passes on why a site did not answer, for the reader to get in words', async () => {
  const cause = new Error(
    '14 UNAVAILABLE: No connection established. Last error: connect ECONNREFUSED 10.0.0.1:80',
  );
  const lookup = () => Promise.reject(new Error('no member answered', { cause }));
  const { answers } = await runQuery({ ...backend('sh-1'), lookup }, request);
  const [{ cluster, error: detail }] = answers as [(typeof answers)[0]];
  expect(detail).toBe('connect ECONNREFUSED 10.0.0.1:80');
  expect(createTranslator('zh-CN')('cli.say.query-failed', { cluster, detail })).toBe(
    '无法从 shanghai 获取其余记录：10.0.0.1:80 拒绝连接',
  );
});
