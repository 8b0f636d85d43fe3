import { PassThrough } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { beforeEach, expect, it } from 'vitest';
import { SiteReport } from '../../../../proto/gen/syncer/control/v1/control.ts';
import { VirtualClock } from '../../../support/virtual-clock.fixture.ts';
import { ManagedSites } from './managed-sites.ts';
import { heartbeatMs } from './reporter.ts';

let clock: VirtualClock, sites: ManagedSites;
const saved = new Map<string, string>();
const store = {
  loadState: async () => saved,
  putState: (key: string, value: string) => void saved.set(key, value),
  deleteState: (key: string) => void saved.delete(key),
};

beforeEach(() => {
  saved.clear();
  clock = new VirtualClock();
  sites = new ManagedSites(store, saved, clock);
});

const reportWith = (tone: string, more: object = {}) => ({
  ...SiteReport.decode(new Uint8Array()),
  verdict: { tone, detail: [] },
  ...more,
});
const tones = (of = sites) => of.list().map(({ report }) => report?.verdict?.tone);

function connect(node: string) {
  const stream = new PassThrough({ objectMode: true });
  const received = sites.receive({ site: 'lab', root: node }, stream, () => stream.end());
  return {
    send(message: object) {
      stream.write({ nowMs: clock.nowMs(), node, role: 'viewer', ...message });
      return setImmediate();
    },
    end: () => (stream.end(), received),
  };
}

it('shows the report of the leader, then that of a follower, then nothing known', async () => {
  const syncers = [{ node: 'two', status: 'alive', leader: true }];
  const [follower, leader] = [connect('one'), connect('two')];
  await follower.send({ report: reportWith('good', { syncers }) });
  await leader.send({ report: reportWith('held', { syncers }) });
  expect(tones()).toEqual(['held']);
  await leader.end();
  expect(tones()).toEqual(['good']);
  await follower.end();
  expect(tones()).toEqual(['unknown']);
});

it('does not believe an open stream without heartbeats', async () => {
  const site = connect('one');
  await site.send({ report: reportWith('good') });
  clock.advance(heartbeatMs);
  await site.send({});
  clock.advance(heartbeatMs);
  sites.endSilent();
  expect(tones()).toEqual(['good']);
  clock.advance(heartbeatMs);
  sites.endSilent();
  expect(sites.list()).toMatchObject([
    { connected: false, seenMs: clock.nowMs() - 2 * heartbeatMs },
  ]);
});

it('remembers its invitations over a restart, but no id that would match others', async () => {
  sites.noteInvitations('lab', ['', 'a', '0123abcd']);
  const untrusted = (_site: string, ids: readonly string[]) =>
    ids.join() === '0123abcd' ? ['three'] : ['two', 'three'];
  sites = new ManagedSites(store, saved, clock, untrusted);
  for (const node of ['one', 'two', 'three'])
    await connect(node).send({ report: reportWith('good') });
  expect(sites.list()).toMatchObject([{ trustedSyncers: ['one', 'two'] }]);
  sites.forget('lab');
  expect(saved.size).toBe(0);
});

it('knows a site after a crash, as unknown, until it is forgotten', async () => {
  await connect('one').send({ report: reportWith('good') });
  expect(tones(new ManagedSites(store, saved, clock))).toEqual(['unknown']);
  sites.forget('lab');
  expect([tones(), saved.size]).toEqual([[], 0]);
});

it('corrects a wrong clock, keeps unchanged peers, and takes no strange tone', async () => {
  const site = connect('one');
  const peers = [{ site: 'hub', state: 'in-sync', relay: '' }];
  await site.send({ report: reportWith('good', { peers }) });
  const nowMs = clock.nowMs() + 3_600_000;
  await site.send({
    nowMs,
    samePeers: true,
    report: reportWith('splendid', { conditions: [{ sinceMs: nowMs }] }),
  });
  expect(sites.list()[0]?.report).toMatchObject({
    peers,
    conditions: [{ sinceMs: clock.nowMs() }],
    verdict: { tone: 'unknown' },
  });
});

it.each([86_400_000, -86_400_000])(
  'knows when it last heard a site after its clock was set by %i ms',
  async (stepMs) => {
    const site = connect('one');
    await site.send({ report: reportWith('good') });
    await site.end();
    clock.jumpWallClock(stepMs);
    expect(sites.list()).toMatchObject([{ seenMs: clock.nowMs() }]);
    expect(new ManagedSites(store, saved, clock).list()).toMatchObject([{ seenMs: clock.nowMs() }]);
  },
);

it('takes a report for no answer, and a short failure for no fault', async () => {
  const site = connect('one');
  await site.send({ report: reportWith('good') });
  const requests = () =>
    sites.list().map(({ answers, requestFailure }) => [answers, requestFailure]);
  expect([requests(), sites.needsRequest('lab')]).toEqual([[[false, undefined]], true]);
  sites.noteRequest('lab');
  expect([requests(), sites.needsRequest('lab')]).toEqual([[[true, undefined]], false]);

  const [detail, sinceMs] = ['the TLS handshake failed: wrong version number', clock.nowMs()];
  sites.noteRequest('lab', detail);
  expect([requests(), sites.needsRequest('lab')]).toEqual([[[false, undefined]], true]);
  clock.advance(6_000);
  sites.noteRequest('lab', detail);
  expect(requests()).toEqual([[false, { cause: 'handshake', detail, sinceMs }]]);
  clock.advance(5_000);
  expect(sites.needsRequest('lab')).toBe(false);
  clock.advance(1_000);
  expect(sites.needsRequest('lab')).toBe(true);

  await site.end();
  expect(requests()).toEqual([[undefined, undefined]]);
  await connect('one').send({ report: reportWith('good') });
  expect(requests()).toEqual([[false, undefined]]);
});

it('only says that a site without answers still reports once it has done so', async () => {
  const site = connect('one');
  await site.send({ report: reportWith('good') });
  sites.noteRequest('lab', 'no answer within 15 s');
  clock.advance(18_000);
  sites.noteRequest('lab', 'no answer within 15 s');
  expect(sites.list()[0]?.requestFailure).toBeUndefined();
  await site.send({});
  expect(sites.list()[0]?.requestFailure).toMatchObject({ cause: 'other' });
});
