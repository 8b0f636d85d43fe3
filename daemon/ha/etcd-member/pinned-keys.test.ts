import { mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { writeTags } from '../../mesh/directory/tags.ts';
import type { GossipPool, PoolMember } from '../../mesh/gossip/pool.ts';
import { ModelEtcd } from '../../support/etcd/model.fixture.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { PinnedKeys, pinnedNodes, unpin } from './pinned-keys.ts';

/** A site whose etcd has the members `a`, `b` and `c`, and whose replicas have each seen it once. */
async function setUp(scheme = 'https') {
  const root = mkdtempSync(path.join(tmpdir(), 'syncer-pins-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const clock = new VirtualClock();
  const members = new Set(['a', 'b', 'c']);
  const etcd = {
    ...new ModelEtcd(clock).directClient(),
    members: async () => [...members].map((name) => ({ id: name, name, peerUrls: [`${scheme}:`] })),
  };
  const running = new Map<string, PinnedKeys>();
  const tags = { cluster: 'west', registry: '', rpcPort: 1, tls: false, api: 1, clusterPort: 1 };
  const memberOf = (name: string) =>
    ({ name, tags: writeTags({ ...tags, etcdKey: running.get(name)!.hint }) }) as PoolMember;
  const gossip = {
    answer: () => undefined,
    query: async (_name: string, _payload: Uint8Array, asked: { filterNodes: string[] }) => ({
      responses: asked.filterNodes.map((from) => ({
        from,
        payload: running.get(from)!.signer.root,
      })),
    }),
  } as unknown as GossipPool;
  const optionsOf = (node: string, machine: string) => ({
    node,
    directory: path.join(root, machine),
    replicas: () => [...running.keys()].map(memberOf),
  });
  const start = (node: string, machine = node): PinnedKeys => {
    const options = optionsOf(node, machine);
    const keys = PinnedKeys.read(options) ?? PinnedKeys.create(options);
    keys.attach(gossip);
    running.set(node, keys);
    return keys;
  };
  const done = async <Result>(work: Promise<Result>): Promise<Result> => {
    await clock.advanceAsync(100);
    return work;
  };
  const follow = (keys: PinnedKeys) => done(keys.follow(etcd));
  const forget = (node: string): Promise<void> => {
    members.delete(node);
    return done(unpin(etcd, node));
  };
  const [a, b, c] = [start('a'), start('b'), start('c')];
  for (const keys of [a, b, c]) await follow(keys);
  const file = path.join(root, 'a', 'keys.json');
  const listed = () => done(pinnedNodes(etcd));
  return { a, b, c, start, follow, forget, listed, members, running, memberOf, file, optionsOf };
}

const trustedBy = (keys: PinnedKeys) => keys.roots.map(({ id }) => id);
const rootsOf = (...all: PinnedKeys[]) => all.map(({ root }) => root).sort();

it.each([
  ['a fourth replica', 'd'],
  ['another key under a pinned name', 'c'],
])('does not trust %s until a replica is forgotten', async (_, node) => {
  const { a, b, c, start, follow, forget, running, memberOf } = await setUp();
  running.delete('c');
  const next = start(node, 'new');
  await a.learn();
  await follow(a);
  expect(trustedBy(a)).toEqual(rootsOf(a, b, c));
  expect([a.lacks(memberOf(node)), a.lacks(memberOf('b'))]).toEqual(['key', undefined]);

  await forget('c');
  for (const keys of [a, b]) {
    await follow(keys);
    expect(trustedBy(keys)).toEqual(rootsOf(a, b, next));
  }
});

it('keeps the key of a replica whose member is being replaced', async () => {
  const { a, b, c, start, follow, members } = await setUp();
  members.delete('c');
  start('c', 'new');
  await follow(a);
  expect(trustedBy(a)).toEqual(rootsOf(a, b, c));
});

it('pins nothing while etcd is in plain text, where anybody could write the list', async () => {
  const { a, b, start, follow, listed } = await setUp('http');
  const next = start('c', 'new');
  start('d');
  await follow(a);
  expect([trustedBy(a), await listed()]).toEqual([rootsOf(a, b, next), []]);
});

it('keeps the place of a member that has got another node name', async () => {
  const { a, b, c, start, follow, listed, members, running } = await setUp();
  running.delete('c');
  start('d', 'c');
  members.delete('c');
  members.add('d');
  await follow(a);
  expect([trustedBy(a), await listed()]).toEqual([rootsOf(a, b, c), ['a', 'b', 'd']]);
});

it('does not bring back a forgotten key from an older file', async () => {
  const { a, b, start, follow, forget, listed, running, file } = await setUp();
  const older = readFileSync(file);
  running.delete('c');
  await forget('c');
  await follow(a);
  writeFileSync(file, older);
  const restored = start('a');
  await follow(restored);
  expect([trustedBy(restored), await listed()]).toEqual([rootsOf(a, b), ['a', 'b']]);
});

it.each([
  ['missing', (file: string) => rmSync(file)],
  ['truncated', (file: string) => truncateSync(file, 900)],
])('loses its own key with a %s list', async (_, damage) => {
  const { file, optionsOf } = await setUp();
  damage(file);
  expect(PinnedKeys.read(optionsOf('a', 'a'))).toBeUndefined();
});
