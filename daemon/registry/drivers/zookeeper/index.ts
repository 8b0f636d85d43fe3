// The driver for ZooKeeper: its description, and the connection of its parts.

import { askZooKeeper } from '../../../../proto/probes/zookeeper-probe.ts';
import { leaseSecondsOf } from '../../../model/service.ts';
import { eachLimited } from '../../each-limited.ts';
import { createKeyedLock } from '../../../support/keyed-lock.ts';
import { createLeaseSweeper, type Leased } from '../../writer/lease-sweeper.ts';
import { createRoundLoop } from '../../informer/poll-loop.ts';
import { createSnapshotFeed } from '../../informer/snapshot-feed.ts';
import {
  defineDriver,
  type OptionValues,
  type PluginDriver,
  type BuiltInEnvironment,
} from '../../plugin/definition.ts';
import { createReconciler } from './reconciler.ts';
import { ZooKeeperClient } from './client/client.ts';
import type { Write } from './client/protocol.ts';
import { createContents, type Content } from './content.ts';
import { createCopyWriter, recordPath, removalOf } from './sink.ts';
import { failureOf, troubleOf } from './failures.ts';
import { createOwner } from './owner.ts';
import { zookeeper, zookeeperSettings } from './options.ts';
import { createProjector } from './projection.ts';
import { createDeniedPaths } from './denied-paths.ts';
import { createCreationIds } from './creation-ids.ts';
import { createServiceWriter } from './services.ts';
import { createStore } from './store.ts';
import { Tree } from './tree.ts';
import { NodeIndex } from './node-index.ts';

/**
 * Interval of the rounds between changes. Watches report changes at once, so such a round only
 * checks that the server answers. While owners may return to an empty registry, there are at least
 * `looksForOwners` rounds.
 */
const quietMs = 1_000;
const looksForOwners = 20;
const removalsAtOnce = 32;

export const driver = defineDriver({
  api: 1,
  version: '1.0.0',
  ...zookeeper,
  errors: {
    rights: {
      en: 'ZooKeeper refuses it: set registry.credentials to the user that applications there log in as',
      'zh-CN': 'ZooKeeper 拒绝访问：请将 registry.credentials 设为该处应用登录所用的用户',
    },
  },
  renewBatchSize: 1_000,
  create,
});

function create(options: OptionValues, environment: BuiltInEnvironment): PluginDriver {
  const { clock, logger, random } = environment;
  const settings = zookeeperSettings({ ...options, ...environment.registry });
  const { roots, servers, credentials } = settings;
  const rights = environment.errorText('rights');
  const failed = (error: unknown): ReturnType<typeof failureOf> => failureOf(error, rights);
  let connection: ZooKeeperClient | undefined;
  let lastError: Error | undefined;
  let phase: 'made' | 'connecting' | 'reading' = 'made';
  let isAnswering = false;
  let version = 'unknown';

  /** Returns the address in the format of the configuration. */
  const address = (): string =>
    connection === undefined
      ? (settings.addresses[0] ?? '')
      : `${settings.secure === undefined ? 'http' : 'https'}://${connection.address}`;
  /**
   * Starts the rounds after the first answer or failure. Before that, nothing is known of the
   * registry.
   */
  const firstHeard = (): void => {
    if (phase !== 'connecting') return;
    phase = 'reading';
    loop.start();
  };
  /** Connects at the first use, because creating a driver must not send anything. */
  const client = (): ZooKeeperClient =>
    (connection ??= new ZooKeeperClient({
      servers,
      tls: settings.secure,
      auth:
        credentials === undefined
          ? []
          : [{ scheme: 'digest', id: `${credentials.name}:${credentials.password}` }],
      answerTimeoutMs: settings.requestTimeoutMs,
      onEvent: (event) => tree.onEvent(event),
      onConnected() {
        lastError = undefined;
        tree.reconnected();
        firstHeard();
        void askZooKeeper(address()).then((found) => {
          version = found === undefined || found === '' ? 'unknown' : found;
        });
      },
      onDisconnected(error) {
        lastError = error;
        isAnswering = false;
        feed.failed(troubleOf(error, rights));
        firstHeard();
      },
    }));
  const writing = {
    write: (first: Write, ...rest: readonly Write[]) => client().write(first, ...rest),
  };
  const contents = createContents(roots);
  const index: NodeIndex = new NodeIndex(() => tree, roots);
  const tree: Tree<Content> = new Tree<Content>({
    client: {
      children: (path, watch) => client().children(path, watch),
      get: (path, watch) => client().get(path, watch),
      exists: (path, watch) => client().exists(path, watch),
      sync: () => client().sync(),
      watchTree: (path) => client().watchTree(path),
    },
    roots: Object.values(roots),
    ...contents,
    onDirty() {
      feed.told();
      loop.wake();
    },
    added: (node) => index.added(node),
    removed: (node) => index.removed(node),
  });
  const lock = createKeyedLock();
  const store = createStore({
    client: {
      ...writing,
      acl: (path) => client().acl(path),
      get: (path) => client().get(path),
      exists: (path) => client().exists(path),
    },
    tree,
    roots,
    user: credentials?.name,
  });
  const projector = createProjector({
    tree,
    index,
    roots,
    wanted: settings.layouts,
    nowMs: () => clock.nowMs(),
  });
  const owner = createOwner({ path: `${roots.own}/keeper`, tree, client: writing, store });
  const sweeper = createLeaseSweeper<Leased>({
    ...environment,
    isAnswering: () => isAnswering,
    *copies() {
      for (const { value } of index.copies()) {
        if (value.is !== 'copy') continue;
        const { serviceId, instanceId } = value.copy;
        yield { serviceId, instanceId, leaseMs: leaseSecondsOf(value.copy) * 1_000 };
      }
    },
    async isKeeper() {
      await tree.refresh();
      return { ok: true, value: owner.isOwner };
    },
    async remove(copies, signal) {
      await eachLimited(copies, removalsAtOnce, async (copy) => {
        const path = recordPath(roots, copy);
        await lock.run(path, () => {
          signal.throwIfAborted();
          return store.write(removalOf(parts, path));
        });
      });
      return copies.length;
    },
  });
  const parts = {
    ...environment,
    tree,
    index,
    roots,
    store,
    projector,
    owner,
    lock,
    failed,
    sweeper: () => sweeper,
  };
  const reconciler = createReconciler(parts);

  const deniedPaths = createDeniedPaths({
    tree,
    wouldHold: (path, ref) => contents.wouldHold(path, ref),
    logger,
    rights,
  });

  const creationIds = createCreationIds(index, { exists: (path) => client().exists(path) }, () =>
    feed.witnesses(),
  );

  const shortestMs = Math.min(quietMs, settings.ownersWaitMs / looksForOwners);
  const feed = createSnapshotFeed({
    clock,
    logger,
    address,
    ownersWaitMs: settings.ownersWaitMs,
    again: () => loop.wake(),
  });
  const loop = createRoundLoop({
    clock,
    random,
    logger,
    pollMinMs: settings.pollMinMs,
    async round() {
      const startedMs = clock.monotonicMs();
      try {
        deniedPaths.reading(startedMs);
        await tree.refresh();
        await creationIds.compare();
        feed.seen(index.snapshot, startedMs, deniedPaths.lackIn(index.snapshot));
        isAnswering = true;
        loop.succeeded(clock.monotonicMs() - startedMs, { shortestMs });
        await reconciler.look();
        await creationIds.readSome();
      } catch (error) {
        isAnswering = false;
        loop.failed();
        feed.failed(troubleOf(lastError ?? error, rights));
      }
    },
    broke: (detail) => feed.failed({ reason: 'bad-answer', detail, interrupts: false }),
  });

  return {
    facts: () => ({
      kind: 'zookeeper',
      address: address(),
      version,
      findings:
        phase === 'reading'
          ? {
              watching: tree.watching,
              'copies-for': projector.layouts().join(', '),
              'not-understood': String(index.others),
              'of-nacos-sync': String(index.ofNacosSync),
              'not-readable': String(tree.denied.size),
              'not-readable-nodes': [...tree.denied.keys()].slice(0, 10).join(' ') || 'none',
            }
          : {},
      roundMs: loop.roundMs,
      intervalMs: loop.intervalMs,
    }),
    start(observer, memory) {
      feed.start(observer, memory);
      deniedPaths.start(memory?.exported ?? []);
      creationIds.start(memory?.witnesses ?? []);
      phase = 'connecting';
      if (client().isConnected || lastError !== undefined) firstHeard();
    },
    async stop() {
      feed.stop();
      const stopped = Promise.all([loop.stop(), sweeper.stop()]);
      // This also ends all calls that still wait for an answer.
      await connection?.close();
      await stopped;
    },
    wake: () => loop.wake(),
    stopWaiting: () => feed.stopWaiting(),
    witnesses: () => creationIds.witnesses(),
    ...createServiceWriter(parts),
    ...createCopyWriter(parts),
  };
}
