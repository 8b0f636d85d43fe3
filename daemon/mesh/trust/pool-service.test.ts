// Joins pools and leaves them, all in this process.

import { ChannelCredentials } from '@grpc/grpc-js';
import { mkdtempSync, rmSync } from 'node:fs';
import { once } from 'node:events';
import { connect } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { SyncerError } from '../../../proto/errors.ts';
import { systemClock } from '../../support/clock.ts';
import { silentLogger } from '../../support/logger.ts';
import { credentialsFor } from '../transport/certificates.ts';
import type { Transport } from '../transport/transport.ts';
import { callPool } from './call.ts';
import { createPool } from './enrolment.ts';
import { ClosedPool } from './closed-pool.ts';
import { joinPool, previewInvitation, type AdoptSettings } from './join.ts';
import { shareTokens, type TokenList } from './shared-tokens.ts';
import { makeSiteKey } from './site-key.ts';
import { consentText } from './statement.ts';
import { transportOf } from './transport.fixture.ts';

const directory = mkdtempSync(join(tmpdir(), 'syncer-gate-'));
const day = 86_400_000;
const ours = tokensOf('a');
let pool: ClosedPool;
let transport: Transport;
let address = '';
/** How far the clock of the inviter is ahead. */
let aheadMs = 0;

/** Returns the data directory of a pool with one site. */
function newPool(site: string, isClosed = true): string {
  const dataDir = mkdtempSync(join(directory, `${site}-`));
  createPool({ dataDir, site, node: site }, { isClosed, neighbours: [] }, Date.now());
  return dataDir;
}

/** A list of tokens that adds what it learns. */
function tokensOf(...all: string[]): TokenList & { tell(name: string): void } {
  const listeners = new Set<() => void>();
  const learn = (list: string): void => {
    all = [...new Set([...all, ...list.split(' ')])].sort();
  };
  return {
    get list() {
      return all.join(' ');
    },
    learn,
    onChange(listener) {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
    tell(name) {
      learn(name);
      for (const listener of listeners) listener();
    },
  };
}

beforeAll(async () => {
  const clock = { ...systemClock, nowMs: () => systemClock.nowMs() + aheadMs };
  pool = new ClosedPool(newPool('beijing'), clock);
  pool.locate({ site: 'beijing', gossip: '127.0.0.1:1', rpc: '127.0.0.1:2' });
  transport = transportOf(pool, { clock, tokens: ours });
  address = `127.0.0.1:${await transport.listen({ host: '127.0.0.1', port: 0 })}`;
});
afterAll(async () => {
  await transport.close();
  rmSync(directory, { recursive: true });
});

const invite = (forMs = day): string => pool.inviter.invite([address], forMs).code;

/** Joins with a code, and returns the data directory of the new member. */
async function enter(
  code: string,
  site: string,
  isReplica = false,
  node = `${site}-1`,
): Promise<string> {
  const dataDir = mkdtempSync(join(directory, `${site}-`));
  await joinPool(code, { dataDir, site, node, isReplica }, Date.now());
  return dataDir;
}

/** Returns the error code of a failing call. */
const failing = (order: Promise<unknown>): Promise<string> =>
  order.then(
    () => 'nothing',
    (error: unknown) => (error instanceof SyncerError ? error.code : String(error)),
  );

it('a code admits one site, once, under its own name, and before it expires', async () => {
  const code = invite();
  await enter(code, 'shanghai');
  expect(pool.roster.sites.map(({ name }) => name)).toEqual(['beijing', 'shanghai']);
  expect(await failing(enter(code, 'xian'))).toBe('invite.used');
  expect(await failing(enter(invite(), 'shanghai'))).toBe('invite.name-taken');
  expect(await failing(enter(invite(), 'beijing'))).toBe('invite.own-name');
  expect(await failing(enter(invite(-1), 'xian'))).toBe('invite.ended');
  await enter(invite(), 'beijing', true);
  expect(pool.roster.rootsOf('beijing')).toHaveLength(2);
});

it('a preview names the inviter without using the code, and the inviter knows who has used it', async () => {
  const { code, id } = pool.inviter.invite([address], day);
  const preview = await previewInvitation(code, Date.now());
  expect(preview).toMatchObject({ address, site: 'beijing', replica: false });
  expect(preview.validMs).toBeGreaterThan(day / 2);
  expect(pool.inviter.usedInvitations.filter((one) => one.id === id)).toEqual([]);
  await enter(code, 'harbin');
  expect(pool.inviter.usedInvitations.filter((one) => one.id === id)).toMatchObject([
    { site: 'harbin', node: 'harbin-1' },
  ]);
  expect(await failing(previewInvitation(code, Date.now()))).toBe('invite.used');
  expect(await failing(previewInvitation(invite(-1), Date.now()))).toBe('invite.ended');
});

it('cloned machines get different names', async () => {
  const member = new ClosedPool(await enter(invite(), 'lanzhou', false, 'beijing'), systemClock);
  expect(member.nodeName('beijing')).toBe('beijing-lanzhou');
  expect(member.nodeName('another')).toBe('another');
  pool.expel('lanzhou', false);
});

it('sends nothing to another pool at the address, and reports a wrong clock', async () => {
  const { code } = new ClosedPool(newPool('x'), systemClock).inviter.invite([address], day);
  expect(await failing(enter(code, 'xian'))).toBe('invite.other-site');
  aheadMs = 30 * day;
  // News makes the gate use the renewed certificate, which has the wrong time.
  pool.learn({
    statements: [],
    keys: [{ number: 7, key: Buffer.alloc(32, 1).toString('base64') }],
  });
  expect(await failing(enter(invite(), 'xian'))).toBe('invite.clock');
  aheadMs = 0;
  pool.learn({
    statements: [],
    keys: [{ number: 8, key: Buffer.alloc(32, 2).toString('base64') }],
  });
});

it('a member is identified by its certificate, and locked out once it is expelled', async () => {
  const dataDir = await enter(invite(), 'xian');
  const member = new ClosedPool(dataDir, systemClock);
  const ask = (): Promise<unknown> =>
    callPool('exchange', member.sharedState, {
      address,
      credentials: credentialsFor(member, 'beijing'),
      timeoutMs: 60_000,
    });
  await ask();
  const before = pool.keys[0]?.number ?? 0;
  expect(pool.expel('xian', false)).toEqual([]);
  await expect(ask()).rejects.toThrow(/beijing has expelled this site/);
  expect(pool.keys[0]?.number).toBe(before + 1);
  expect(() => pool.expel('beijing', false)).toThrow(/is this site/);
});

it('shares its tokens with the syncers of its own site, and with nobody else', async () => {
  const mate = new ClosedPool(await enter(invite(), 'beijing', true, 'bj-2'), systemClock);
  const theirs = tokensOf('b');
  const parts = { clock: systemClock, logger: silentLogger };
  const stop = shareTokens(mate, theirs, () => [address], parts);
  theirs.tell('c');
  await expect.poll(() => [theirs.list, ours.list]).toEqual(['a b c', 'a b c']);
  stop();
  const other = new ClosedPool(await enter(invite(), 'wuhan'), systemClock);
  const to = { address, credentials: credentialsFor(other, 'beijing'), timeoutMs: 60_000 };
  const asked = callPool('shareTokens', { list: 'mine', digest: '' }, to);
  await expect(asked).rejects.toThrow(/not of this site/);
  expect(ours.list).toBe('a b c');
});

it('gives the settings of the site only to a machine that uses up an invitation for a replica', async () => {
  const settings = {
    settings: [{ key: 'guard.count', valueJson: '7' }],
    registryIdentity: 'id',
    withheld: [],
  };
  const dismiss = vi.fn(() => Promise.resolve({}));
  pool.siteService = { settings: () => settings, needsEtcd: true, standby: { dismiss } as never };
  const forReplica = (): string => pool.inviter.invite([address], day, { isForReplica: true }).code;
  const [code, unused] = [forReplica(), forReplica()];
  await expect(enter(code, 'xian')).rejects.toMatchObject({
    code: 'invite.for-replica',
    parameters: { site: 'beijing' },
  });

  const adopt = vi.fn<AdoptSettings>().mockRejectedValueOnce(new Error('disk full'));
  const dataDir = mkdtempSync(join(directory, 'replica-'));
  const place = { dataDir, site: 'beijing', node: 'bj-3', isReplica: true, adopt };
  await expect(joinPool(code, place, Date.now())).rejects.toThrow('disk full');
  await joinPool(code, place, Date.now());
  expect(adopt).toHaveBeenLastCalledWith(settings, '127.0.0.1');
  expect(pool.inviter.replicaInvitations).toEqual({ open: [expect.any(String)], used: ['bj-3'] });

  const elsewhere = () => ({ ...place, dataDir: mkdtempSync(join(directory, 'replica-')) });
  await expect(joinPool(code, elsewhere(), Date.now())).rejects.toThrow(/already used/);
  pool.inviter.withdrawReplicaInvitations('open');
  const withdrawn = joinPool(unused, elsewhere(), Date.now());
  await expect(withdrawn).rejects.toMatchObject({ code: 'invite.unknown' });
  await joinPool(invite(), elsewhere(), Date.now());
  expect(adopt).toHaveBeenCalledTimes(2);

  const callFrom = (member: string) => {
    const credentials = credentialsFor(new ClosedPool(member, systemClock), 'beijing');
    return callPool('dismiss', {}, { address, credentials, timeoutMs: 60_000 });
  };
  await expect(callFrom(await enter(invite(), 'xian'))).rejects.toThrow(/not of this site/);
  await callFrom(dataDir);
  expect(dismiss).toHaveBeenCalledOnce();
});

it('gives its keys to nobody without a certificate, even while the pool is still open', async () => {
  const closing = new ClosedPool(newPool('nanjing', false), systemClock);
  const open = transportOf(closing);
  const port = await open.listen({ host: '127.0.0.1', port: 0 });
  const to = { credentials: ChannelCredentials.createInsecure(), timeoutMs: 60_000 };
  const question = { statements: [], keys: [], digest: '' };
  const asked = callPool('exchange', question, { address: `127.0.0.1:${port}`, ...to });
  await expect(asked).rejects.toThrow(/no certificate of this pool/);
  await open.close();
});

it('closes connections without TLS', async () => {
  const [host, port] = address.split(':');
  const got = await new Promise<string>((resolve) => {
    const socket = connect({ host, port: Number(port) }, () => socket.write('PRI * HTTP/2.0\r\n'));
    let text = '';
    socket.on('data', (bytes) => (text += bytes.toString()));
    socket.on('error', () => undefined);
    socket.on('close', () => resolve(text));
  });
  expect(got).toBe('');
});

// Other systems have one address on loopback.
it(
  'admits a site while another host occupies all unauthenticated connections',
  { tags: 'linux' },
  async () => {
    const [host, port] = address.split(':');
    const held = await Promise.all(
      Array.from({ length: 80 }, async () => {
        const from = { host, port: Number(port), localAddress: '127.0.0.66' };
        const socket = connectTls({ ...from, rejectUnauthorized: false, ALPNProtocols: ['h2'] });
        socket.on('error', () => undefined);
        await once(socket, 'secureConnect');
        return socket;
      }),
    );
    await enter(invite(), 'guilin');
    expect(pool.roster.rootsOf('guilin')).toHaveLength(1);
    for (const socket of held) socket.destroy();
  },
);

it('checks no more codes after ten wrong ones from one address', () => {
  const key = makeSiteKey();
  const request = {
    secret: Buffer.alloc(8),
    site: 'y',
    node: 'y',
    root: key.root,
    replica: false,
    consent: key.sign(consentText('y')),
  };
  const codes: string[] = [];
  for (let tries = 0; tries < 12; tries += 1) {
    try {
      pool.inviter.admit(request, '10.0.0.9');
    } catch (error) {
      codes.push((error as SyncerError).code);
    }
  }
  expect(codes.slice(0, 10)).toEqual(Array(10).fill('invite.unknown'));
  expect(codes.slice(10)).toEqual(Array(2).fill('invite.too-many-tries'));
});
