// `syncer replicas` against a real socket: what it prints, its exit codes, what it asks of the daemon.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import stringWidth from 'string-width';
import { exitCodes, SyncerError } from '../../../proto/errors.ts';
import { controlAddress } from '../../../proto/control/address.ts';
import type { ClusterOperations, ClusterView, ReplicaRow } from '../../ha/operations.ts';
import { fixtureBackend, type FixtureBackend } from '../../api/control/backend.fixture.ts';
import { viewState } from '../../api/control/state-view.ts';
import { startControlServer, type ControlServer } from '../../api/control/server.ts';
import { systemClock } from '../../support/clock.ts';
import { runCli } from '../run-cli.ts';

let directory: string;
let backend: FixtureBackend;
let server: ControlServer;
let view: ClusterView;
let refusal: SyncerError | undefined;

const row = (more: Partial<ReplicaRow>): ReplicaRow => ({
  node: 'syncer011',
  address: '10.0.0.10:30191',
  status: 'alive',
  self: false,
  leads: false,
  etcd: 'started',
  version: '0.2.0',
  ...more,
});

const healthy: ClusterView = {
  leader: { node: 'syncer011', epoch: 7, lease: 'l', createdRevision: 3 },
  replicas: [
    row({ leads: true, self: true }),
    row({ node: 'syncer012', address: '10.0.0.10:30291' }),
    row({ node: 'syncer013', address: '', status: 'absent' }),
  ],
  etcd: { state: 'answering', detail: '', version: '3.4.23', members: 3, bytes: 20_480 },
  encryption: { encrypted: true, reason: 'none', nodes: [] },
  mapping: { state: 'following', detail: '', revision: 12, waiting: 0, unreadable: [] },
  problem: undefined,
  spare: { type: 'yes' },
  leaderlessMs: undefined,
};

const operations: ClusterOperations = {
  view: () => view,
  async transferLeader() {
    if (refusal !== undefined) throw refusal;
    return { from: 'syncer011', to: 'syncer012' };
  },
  async remove(node, rejoin) {
    if (refusal !== undefined) throw refusal;
    backend.orders.push(`remove ${node} ${rejoin ? 'and rejoin' : 'for good'}`);
  },
};

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'syncer-cluster-cli-'));
  backend = fixtureBackend(directory);
  server = await startControlServer(controlAddress(directory), backend);
});
beforeEach(() => {
  backend.replicas = operations;
  backend.orders.length = 0;
  view = healthy;
  refusal = undefined;
});
afterAll(async () => {
  await server.stop();
  await rm(directory, { recursive: true });
});

async function run(...argv: string[]): Promise<{ code: number; out: string; error: string }> {
  let [out, error] = ['', ''];
  const code = await runCli(argv, {
    out: (text) => (out += text),
    error: (text) => (error += text),
    environment: { SYNCER_DATA_DIR: directory, LANG: 'C' },
    isTerminal: false,
    columns: 80,
    rows: 24,
    clock: systemClock,
    interrupt: new AbortController().signal,
  });
  return { code, out, error };
}

describe('syncer replicas', () => {
  it.each(['en', 'zh-CN'])(
    'shows the leader and the state of each replica, within 80 columns, %s',
    async (lang) => {
      const { code, out } = await run('replicas', 'status', '--lang', lang);
      expect(code).toBe(exitCodes.ok);
      for (const word of ['syncer011', 'syncer012', 'syncer013', '3.4.23', '7']) {
        expect(out).toContain(word);
      }
      for (const line of out.split('\n')) expect(stringWidth(line)).toBeLessThanOrEqual(80);
    },
  );

  it('fails when nobody leads, and says what is missing', async () => {
    view = {
      leader: undefined,
      replicas: [row({ self: true, etcd: 'none' })],
      etcd: { state: 'forming', detail: 'waits for two', version: '', members: 0, bytes: 0 },
      encryption: { encrypted: undefined, reason: 'none', nodes: [] },
      mapping: { state: 'apart', detail: '', revision: 0, waiting: 0, unreadable: [] },
      problem: undefined,
      spare: { type: 'already' },
      leaderlessMs: undefined,
    };
    const { code, out } = await run('replicas');
    expect(code).toBe(exitCodes.failure);
    expect(out).toContain('beijing has no leader');
    expect(out).toContain('waits for two');
    expect(JSON.parse((await run('replicas', '--json')).out)).not.toHaveProperty('leader');
  });

  it('says why nobody leads, in both languages, and so does the state', async () => {
    const reason = { type: 'quorum', answering: 1, members: 3 } as const;
    view = {
      ...healthy,
      leader: undefined,
      problem: { code: 'no-leader', reason },
      leaderlessMs: 60_000,
    };
    const words = 'No replica of beijing leads: etcd has no quorum: 1 of 3 members answers.';
    const { code, out } = await run('replicas');
    expect(code).toBe(exitCodes.failure);
    expect(out.replaceAll(/\s+/g, ' ')).toContain(words);
    expect(JSON.parse((await run('replicas', '--json')).out)).toMatchObject({ trouble: words });
    expect((await run('replicas', '--lang', 'zh-CN')).out).toContain('3 个成员中有 1 个应答');
    expect((await run('status')).out.replaceAll(/\s+/g, ' ')).toContain(words);
    const state = viewState(backend);
    expect(state.summary?.overall).toBe('degraded');
    expect(state.summary?.conditions.map(({ code: one }) => one)).toContain('no-leader');
  });

  it('shows the one that the others wait for as single, and no role of one that has left', async () => {
    view = {
      ...healthy,
      leader: undefined,
      replicas: [
        row({}),
        row({ node: 'syncer012', self: true }),
        row({ node: 'x', status: 'left' }),
      ],
      problem: { code: 'waits-for-single', single: 'syncer011' },
    };
    const { out } = await run('replicas');
    expect(out).toMatch(/^syncer011 .* alive +single /m);
    expect(out).toMatch(/^syncer012 .* alive +follows /m);
    expect(out).toMatch(/^x .* left +– /m);
  });

  it('says whether one more machine may fail, and which mappings are unreadable', async () => {
    view = {
      ...healthy,
      spare: { type: 'members', answering: 2, members: 3 },
      mapping: { ...healthy.mapping, unreadable: ['/servicecenter-syncer/v1/mappings/x'] },
    };
    const { out } = await run('replicas', 'status');
    expect(out).toContain('No machine may fail now: 2 of 3 etcd members answer');
    expect(JSON.parse((await run('replicas', '--json')).out)).toMatchObject({ oneMayFail: false });
    expect(out).toContain('1 mapping in etcd is unreadable');
  });

  it('says in words what is wrong with the mapping in etcd', async () => {
    view = { ...healthy, mapping: { ...healthy.mapping, state: 'away' } };
    expect((await run('replicas')).out).toContain('outdated, because etcd does not answer.');
    expect((await run('replicas', '--lang', 'zh-CN')).out).not.toContain('away');
  });

  it.each([
    [true, 'none', [], 'etcd is encrypted: only'],
    [true, 'key', ['c'], 'cannot admit c: the key there is not one of the pinned keys'],
    [false, 'version', ['b', 'c'], 'not encrypted yet, and waits for b, c: the version there is'],
    [true, 'certificate', ['c'], 'etcd is encrypted, and cannot admit c: no key'],
    [false, 'foreign', [], 'The connections to your etcd are not encrypted.'],
    [undefined, 'none', [], 'It is not known yet whether'],
  ] as const)('says whether etcd is encrypted: %s, %s', async (encrypted, reason, nodes, words) => {
    view = { ...healthy, encryption: { encrypted, reason, nodes } };
    expect((await run('replicas')).out.replaceAll('\n', ' ')).toContain(words);
    const { etcd } = JSON.parse((await run('replicas', '--json')).out) as {
      etcd: { encrypted?: boolean; encryptedText: string };
    };
    expect(etcd.encrypted).toBe(encrypted);
    expect(etcd.encryptedText).toContain(words);
    // `syncer status` reports only what needs a person.
    expect((await run('status', '--json')).out.includes('etcd-tls-waits')).toBe(nodes.length > 0);
  });

  it('prints the whole state for scripts', async () => {
    const { out } = await run('replicas', 'status', '--json');
    expect(JSON.parse(out)).toMatchObject({
      mode: 'cluster',
      cluster: 'beijing',
      leader: 'syncer011',
      epoch: 7,
      oneMayFail: true,
      oneMayFailText: 'One more machine may fail: the others would continue.',
      replicas: [{ node: 'syncer011', leads: true, self: true }, {}, { status: 'absent' }],
      etcd: { state: 'answering', members: 3 },
      mapping: { state: 'following', waiting: 0 },
    });
  });

  it('hands the lead over, and takes replicas out', async () => {
    expect((await run('replicas', 'transfer-leader')).out).toContain('syncer012 is now the leader');
    expect((await run('replicas', 'replace', 'syncer013')).code).toBe(exitCodes.ok);
    expect((await run('replicas', 'forget', 'syncer013', '--json')).out).toContain('syncer013');
    expect(backend.orders).toEqual(['remove syncer013 and rejoin', 'remove syncer013 for good']);
  });

  it('says why not', async () => {
    refusal = new SyncerError('cluster.still-alive', { node: 'syncer012' });
    const refused = await run('replicas', 'forget', 'syncer012');
    expect(refused.code).toBe(exitCodes.failure);
    expect(refused.error).toContain('syncer012 is still running');
    expect((await run('replicas', 'forget')).code).toBe(exitCodes.usage);
    backend.replicas = undefined;
    expect((await run('replicas', 'status')).out).toContain('is a single syncer');
    const alone = await run('replicas', 'transfer-leader');
    expect(alone.code).toBe(exitCodes.failure);
    expect(alone.error).toContain('--mode cluster');
  });
});
