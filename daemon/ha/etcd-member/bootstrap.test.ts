// Whom a replica with an encrypted etcd listens to. Bootstrapping and joining with real members:
// test/cluster/etcd-members.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { GossipPool, PoolMember } from '../../mesh/gossip/pool.ts';
import { systemClock } from '../../support/clock.ts';
import { silentLogger } from '../../support/logger.ts';
import { seededRandom } from '../../support/random.ts';
import { EtcdCertificates } from './certificates.ts';
import { poolKeys, type SitePool } from './site-keys.ts';
import { exchangeMessages } from './bootstrap-messages.ts';
import { createBootstrap } from './bootstrap.ts';
import { poolOfWest } from '../site-pool.fixture.ts';

const question = { cluster: 'west', founding: { type: 'decided', plan: [] } } as const;
const certificatesOf = (pool: SitePool | undefined) =>
  pool &&
  new EtcdCertificates(
    () => poolKeys(pool),
    '',
    () => [],
    systemClock,
  );

/** Returns who answers `asking`, and whether it has learned that the etcd is encrypted. */
async function talk(
  asking: { readonly pool?: SitePool; readonly isEncrypted?: boolean },
  answering: typeof asking,
) {
  const handlers = new Map<string, Parameters<GossipPool['answer']>[1]>();
  let hasLearned = false;
  const [ask] = Object.entries({ asking, answering }).map(([node, { pool, isEncrypted }]) =>
    exchangeMessages({
      node,
      certificates: certificatesOf(pool),
      logger: silentLogger,
      pool: {
        answer: (_name: string, handler: Parameters<GossipPool['answer']>[1]) =>
          handlers.set(node, handler),
        async query(name: string, asked: Uint8Array) {
          const payload = await handlers.get('answering')?.({ name, payload: asked, from: node });
          return { responses: payload === undefined ? [] : [{ from: 'answering', payload }] };
        },
      } as unknown as GossipPool,
      replicas: () => [{ name: 'asking' }, { name: 'answering' }] as PoolMember[],
      answer: async () => ({ nothing: true }),
      answerStranger: async () => undefined,
      isEncrypted: () => isEncrypted === true,
      learnEncrypted: () => void (hasLearned = true),
    }),
  );
  const answers = await ask?.(question);
  return { isAnswered: answers?.length === 1, hasLearned };
}

describe('a replica with an encrypted etcd', () => {
  const west = poolOfWest();
  const encrypted = { pool: west.one, isEncrypted: true };
  const expelled = west.admit('west', 'stolen');
  west.expel(expelled);

  it('answers a replica of its site, which learns not to start in plain text', async () => {
    const two = { pool: west.admit('west', 'two') };
    expect(await talk(two, encrypted)).toEqual({ isAnswered: true, hasLearned: true });
  });

  it.each([
    ['no key', {}],
    ['the key of another site', { pool: west.admit('east', 'far') }],
    ['an expelled key', { pool: expelled }],
  ])('neither answers nor believes a syncer with %s', async (_, stranger) => {
    expect((await talk(stranger, encrypted)).isAnswered).toBe(false);
    expect((await talk(encrypted, stranger)).isAnswered).toBe(false);
    // Before the TLS migration, replicas of older versions sign nothing.
    expect((await talk(stranger, { pool: west.one })).isAnswered).toBe(true);
  });

  it('does not start its member without its key, and says what to do', async () => {
    const directory = mkdtempSync(path.join(tmpdir(), 'syncer-formation-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const formed = { initialCluster: [], initialState: 'new' };
    writeFileSync(path.join(directory, 'formation.json'), JSON.stringify({ formed, tls: true }));
    const bootstrap = createBootstrap({
      cluster: 'west',
      node: 'one',
      directory,
      replicas: () => [],
      etcd: () => undefined,
      clock: systemClock,
      random: seededRandom(1),
      logger: silentLogger,
      pool: { answer: () => undefined } as unknown as GossipPool,
      version: async () => '3.5.36',
      signal: AbortSignal.abort(new Error('still waiting at the stop')),
    });
    await expect(bootstrap.initialCluster()).rejects.toThrow('still waiting at the stop');
    expect(bootstrap.permanentError).toContain('“syncer join” here');
  });
});
