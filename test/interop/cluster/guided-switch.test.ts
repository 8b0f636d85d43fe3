// The guided way from one syncer to three, with the commands of the manual, while applications at both sites come and
// go. The second site observes that nothing is removed or doubled, and how long changes take.

import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import type { ReplicaSetup } from '../../../proto/gen/syncer/control/v1/replicas.ts';
import { readRegistry } from '../../support/checker/read-registry.ts';
import { blameless, judgeHistory, readHistory } from '../../support/checker/history.ts';
import { startDaemon, type TestDaemon } from '../../support/daemon.ts';
import { ask, dataDirOf, settled, stateOf } from '../../support/encrypted-site.ts';
import { freePort } from '../../support/free-port.ts';
import { mappingsAgree } from '../../support/mapping-check.ts';
import { poll } from '../../support/poll.ts';
import { prepareSites, type ReplicaSite, type ReplicaSites } from '../../support/replica-sites.ts';
import { askSyncer } from '../../support/run-syncer.ts';

const [first, second, third] = ['syncer011', 'syncer012', 'syncer013'] as const;
const limitMs = 180_000;
const privateAt = 'rest://10.8.0.1:8080';
const hookSecret = 'only-for-this-site';

let sites: ReplicaSites;
let site: ReplicaSite;
let farSite: ReplicaSite;
let far: TestDaemon;

const fileOf = (node: string): string => `${dataDirOf(site, node)}.yaml`;
const etcdScript = (): string => `${dataDirOf(site, first)}-etcd.sh`;
const run = (node: string, ...words: string[]) => askSyncer(dataDirOf(site, node), words);
const askAt = <Answer>(node: string, ...words: string[]): Promise<Answer> =>
  ask<Answer>(dataDirOf(site, node), ...words);
const setupNow = async (): Promise<ReplicaSetup> =>
  (await askAt<{ setup: ReplicaSetup }>(first, 'replicas', 'status')).setup;

/** Starts a machine whose site and registry come from its file alone. */
async function start(node: string, settings?: object): Promise<void> {
  const { dataDir, gossip, rpc, etcd } = site.machines.get(node)!;
  if (settings !== undefined) writeFileSync(fileOf(node), JSON.stringify(settings));
  const isLeftOut = (word = ''): boolean => word === '--cluster-name' || word === '--sc-addr';
  const daemon = await startDaemon({
    cluster: site.cluster,
    registries: [],
    node,
    dataDir,
    gossipPort: gossip,
    rpcPort: rpc,
    flags: ['--config', fileOf(node), '--cluster-port', String(etcd)],
    wrap: (words) => words.filter((word, at) => !isLeftOut(word) && !isLeftOut(words[at - 1])),
  });
  site.replicas.set(node, daemon);
}

function startFar(): Promise<TestDaemon> {
  const node = 'syncer021';
  const { dataDir, gossip: gossipPort, rpc: rpcPort } = farSite.machines.get(node)!;
  const { cluster, registry } = farSite;
  return startDaemon({ cluster, node, registries: [registry.url], dataDir, gossipPort, rpcPort });
}

/** Does nothing if both are there already. */
async function inviteBoth(): Promise<void> {
  if ((await setupNow()).machines.length === 2) return;
  const { codes } = await askAt<{ codes: string[] }>(first, 'replicas', 'invite');
  expect(codes).toHaveLength(2);
  const joins = await Promise.all([second, third].map((node, at) => run(node, 'join', codes[at]!)));
  for (const { code, out, error } of joins) {
    expect({ code, error }).toEqual({ code: 0, error: '' });
    expect(out).toContain('This machine is now a syncer of beijing');
  }
  await poll(
    async () => {
      expect((await setupNow()).machines.map(({ state }) => state)).toEqual(['arrived', 'arrived']);
      return true;
    },
    limitMs,
    1_000,
  );
}

/** Changes settings of the first machine. Replacing a rule needs a confirmation. */
async function configure(...settings: string[]): Promise<void> {
  const outcome = await run(first, 'config', 'set', '--yes', ...settings);
  expect(outcome).toMatchObject({ code: 0, error: '' });
}

async function isReady(): Promise<void> {
  await poll(
    async () => {
      const { phase, checks } = await setupNow();
      expect(checks.filter(({ state }) => state !== 'ok')).toEqual([]);
      return phase === 'ready' ? true : undefined;
    },
    limitMs,
    1_000,
  );
}

async function endpointsAt({ registry }: ReplicaSite): Promise<readonly string[]> {
  const { instances } = await readRegistry(registry.url, { instancesAlone: true });
  return instances.flatMap(({ endpoints }) => endpoints);
}

async function copiesOf(name: string): Promise<number> {
  const { services, instances } = await readRegistry(site.registry.url);
  const service = [...services.values()].find(({ key }) => key.includes(`|${name}|`));
  return instances.filter(({ serviceId }) => serviceId === service?.serviceId).length;
}

async function decisionsAt(node: string): Promise<readonly string[]> {
  const { held } = await askAt<{ held: { decision: string }[] }>(node, 'held', 'list');
  return held.map(({ decision }) => decision);
}

/** Replaces the etcd program of the first machine. */
function installEtcd(command: string): void {
  writeFileSync(etcdScript(), `#!/bin/sh\n${command}\n`, { mode: 0o755 });
}

let churned = 0;
/** The endpoints that their applications have removed. */
const removed = new Set<string>();

/**
 * Registers an instance at each site twice a second, and removes some once it has crossed. The returned
 * function ends that, and returns the longest time that one took to be found at the other site.
 */
async function churn(): Promise<() => Promise<number>> {
  const waiting = new Map<string, { sinceMs: number; arrived: () => Promise<void> }>();
  const state = { isOver: false, longestMs: 0 };
  const register = async ({ applications, cluster }: ReplicaSite): Promise<void> => {
    const service = await applications.service({ serviceName: `churn-${cluster}-${churned++}` });
    while (!state.isOver) {
      const number = churned++;
      const endpoint = `rest://10.9.${number >> 8}.${number & 255}:8080`;
      const id = await applications.instance(service, { endpoints: [endpoint] });
      const arrived = async (): Promise<void> => {
        if (number % 8 > 1) return;
        removed.add(endpoint);
        await applications.remove(service, id);
      };
      waiting.set(endpoint, { sinceMs: performance.now(), arrived });
      await wait(500);
    }
  };
  const observe = async (): Promise<void> => {
    const endMs = performance.now() + 2 * limitMs;
    while (!state.isOver || (waiting.size > 0 && performance.now() < endMs)) {
      const [here = [], there = []] = await Promise.all([site, farSite].map(endpointsAt));
      for (const [endpoint, { sinceMs, arrived }] of [...waiting]) {
        if (!here.includes(endpoint) || !there.includes(endpoint)) continue;
        state.longestMs = Math.max(state.longestMs, performance.now() - sinceMs);
        waiting.delete(endpoint);
        await arrived();
      }
      await wait(200);
    }
  };
  const running = Promise.all([register(site), register(farSite), observe()]);
  await wait(1_000);
  return async () => {
    state.isOver = true;
    await running;
    expect([...waiting.keys()]).toEqual([]);
    return Math.round(state.longestMs);
  };
}

/** Runs `change` under churn, checks that no copy went missing or was doubled, and returns the longest delay. */
async function unnoticed(change: () => Promise<void>): Promise<number> {
  await sites.inSync(limitMs);
  const proof = await sites.watchNothingGoes();
  const stopChurn = await churn();
  let longestMs: number;
  try {
    await change();
  } finally {
    longestMs = await stopChurn();
  }
  expect(await proof()).toEqual([]);
  for (const one of [site, farSite]) {
    const endpoints = (await endpointsAt(one)).filter((endpoint) => endpoint.includes('10.9.'));
    expect(endpoints).toHaveLength(new Set(endpoints).size);
    if (one.registry.kind !== 'lab') continue;
    const history = await readHistory(one.registry.url);
    const verdict = judgeHistory(history);
    expect({ ...verdict, removed: [] }).toEqual(blameless);
    const kept = history.filter(({ instance }) => !removed.has(instance?.endpoints?.[0] ?? ''));
    expect(judgeHistory(kept).removed).toEqual([]);
  }
  return longestMs;
}

describe('from one syncer to three', { timeout: 600_000 }, () => {
  beforeAll(async () => {
    sites = await prepareSites(['beijing', 'shanghai']);
    [site, farSite] = sites.sites as [ReplicaSite, ReplicaSite];
    installEtcd('exec etcd "$@"');
    // No registry listens there.
    const blank = { registry: { addresses: [`http://127.0.0.1:${await freePort()}`] } };
    [far] = await Promise.all([
      startFar(),
      start(first, {
        clusterName: site.cluster,
        registry: { addresses: [site.registry.url] },
        notify: { secret: hookSecret },
        cluster: { etcdBinary: etcdScript() },
      }),
      start(second, blank),
      start(third, blank),
    ]);
    const { code } = await askAt<{ code: string }>(first, 'invite');
    await ask(far.dataDir, 'join', code);
    await sites.inSync(limitMs);
  }, 400_000);
  afterEach(({ task }) => {
    if (task.result?.state !== 'fail') return;
    for (const [node, { log }] of site.replicas) {
      const lines = log.filter(({ level }) => level !== 'debug').slice(-40);
      console.error([node, ...lines.map((line) => JSON.stringify(line))].join('\n'));
    }
  });
  afterAll(async () => {
    await far.stop();
    await sites.stop();
  }, 120_000);

  it('refuses the switch before the machines are there, and a code at a site that works', async () => {
    const early = await run(first, 'replicas', 'switch');
    expect(early.code).toBe(1);
    expect(early.error).toContain('no machine has been invited');

    const { codes } = await askAt<{ codes: string[] }>(first, 'replicas', 'invite');
    expect((await askSyncer(far.dataDir, ['join', codes[0]!])).code).not.toBe(0);
    expect(await askAt(first, 'replicas', 'cancel')).toEqual({ dismissed: [], unreached: [] });
    expect((await run(second, 'join', codes[0]!)).code).toBe(77);
  });

  it('can be cancelled after both have arrived, which leaves them nothing of the site', async () => {
    await inviteBoth();
    expect(readFileSync(fileOf(second), 'utf8')).toContain(hookSecret);
    await unnoticed(async () => {
      const cancelled = await askAt(first, 'replicas', 'cancel');
      expect(cancelled).toEqual({ dismissed: [second, third], unreached: [] });
      await poll(
        async () => ((await setupNow()).phase === 'alone' ? true : undefined),
        limitMs,
        500,
      );
    });
    expect(readFileSync(fileOf(second), 'utf8')).not.toContain(hookSecret);
    expect(existsSync(path.join(dataDirOf(site, second), 'pool.key'))).toBe(false);
    for (const node of [second, third]) {
      const waits = async (): Promise<true | undefined> =>
        /belongs\s+to\s+none/.test((await run(node, 'status')).out) || undefined;
      await poll(waits, limitMs, 1_000);
    }
  });

  it('goes back to one working syncer if the first machine cannot start as a replica', async () => {
    await inviteBoth();
    await isReady();
    // The checks still find a working program.
    const marker = path.join(dataDirOf(site, first), 'switch.json');
    installEtcd(`test -e '${marker}' && exit 1; exec etcd "$@"`);
    const longestMs = await unnoticed(async () => {
      const outcome = await run(first, 'replicas', 'switch', '--wait', '2m');
      expect(outcome.out + outcome.error).toContain('The last switch was undone');
      expect(outcome.code).toBe(1);
    });
    console.info(`longest delay while a switch failed: ${longestMs} ms`);
    expect(await stateOf(site, first)).toMatchObject({ mode: 'single', role: 'leader' });
    expect(readFileSync(fileOf(first), 'utf8')).not.toMatch(/mode"?: "?cluster/);
    installEtcd('exec etcd "$@"');
  });

  it('keeps a new rule while the first syncer restarts, and a waiting machine leads', async () => {
    await inviteBoth();
    await isReady();
    await configure('rules.import=[{"match":{"service":"secret"},"action":"exclude"}]');
    const { applications } = farSite;
    const secret = await applications.service({ serviceName: 'secret' });
    const instance = await applications.instance(secret);
    await site.replicas.get(first)!.stop();
    await applications.instance(await applications.service({ serviceName: 'meanwhile' }));
    await poll(async () => ((await copiesOf('meanwhile')) === 1 ? true : undefined), limitMs, 500);
    expect(await copiesOf('secret')).toBe(0);
    await applications.remove(secret, instance);
    await start(first);
  });

  it('does not hand over a rule whose removals nobody has confirmed', async () => {
    await isReady();
    await configure('guard.count=2', 'guard.share=0');
    const { applications } = farSite;
    const service = await applications.service({ serviceName: 'needed' });
    for (let count = 0; count < 8; count += 1) await applications.instance(service);
    await poll(async () => ((await copiesOf('needed')) === 8 ? true : undefined), limitMs, 500);
    const confirmed = readFileSync(fileOf(first), 'utf8');
    const rules = { import: [{ match: { service: 'needed' }, action: 'exclude' }] };
    writeFileSync(fileOf(first), JSON.stringify({ ...(parse(confirmed) as object), rules }));
    const waits = async () => (await setupNow()).checks.find((one) => one.reason === 'rules-wait');
    await poll(waits, limitMs, 500);

    // `leave` leaves the pool before anything else stops.
    expect((await run(first, 'leave')).error).toBe('');
    await site.replicas.get(first)!.stop();
    await applications.instance(await applications.service({ serviceName: 'afterwards' }));
    await poll(async () => ((await copiesOf('afterwards')) === 1 ? true : undefined), limitMs, 500);
    expect(await copiesOf('needed')).toBe(8);
    for (const node of [second, third]) {
      const file = parse(readFileSync(fileOf(node), 'utf8')) as object;
      expect(file).toMatchObject({ guard: { count: 2 } });
      expect(JSON.stringify(file)).not.toContain('needed');
    }
    writeFileSync(fileOf(first), confirmed);
    await start(first);
    await configure('guard.count=1000', 'guard.share=1');
  });

  it('switches under churn, with the rules and tokens of the last moment', async () => {
    await inviteBoth();
    await isReady();
    const rule = '[{"match":{"service":"private"},"action":"exclude"}]';
    await configure(`rules.import=${rule}`);
    await askAt(first, 'token', 'create', '--role', 'viewer', '--name', 'dashboard');
    const hidden = await farSite.applications.service({ serviceName: 'private' });
    const longestMs = await unnoticed(async () => {
      const instance = await farSite.applications.instance(hidden, { endpoints: [privateAt] });
      const outcome = await run(first, 'replicas', 'switch', '--wait', '2m');
      expect(outcome.out + outcome.error).toContain('beijing has three syncers now');
      await settled(site, true);
      await farSite.applications.remove(hidden, instance);
    });
    console.info(`longest delay during the switch: ${longestMs} ms`);
    if (site.registry.kind === 'lab') {
      expect(JSON.stringify(await readHistory(site.registry.url))).not.toContain(privateAt);
    }
    expect((await run(third, 'token', 'list')).out).toContain('dashboard');
    expect(await askAt(third, 'replicas', 'status')).toMatchObject({ notices: [] });
    await mappingsAgree(site);
  });

  it('switches again after going back to one, with a pause and a removal that was refused', async () => {
    await run(first, 'config', 'set', 'mode=single', 'guard.count=2', 'guard.share=0');
    await site.replicas.get(first)!.stop();
    await start(first);
    const { applications } = farSite;
    const service = await applications.service({ serviceName: 'kept' });
    const ids: string[] = [];
    for (let count = 0; count < 8; count += 1) ids.push(await applications.instance(service));
    await isReady();
    await poll(async () => ((await copiesOf('kept')) === 8 ? true : undefined), limitMs, 500);
    // Only removals that no syncer has seen happen are held.
    await far.stop('SIGKILL');
    for (const end of ['', '-wal', '-shm']) {
      rmSync(path.join(far.dataDir, `state.db${end}`), { force: true });
    }
    await Promise.all(ids.map((id) => applications.remove(service, id)));
    far = await startFar();
    await poll(async () => (await decisionsAt(first)).length === 8 || undefined, limitMs, 1_000);
    await run(first, 'held', 'keep', '--all');
    const kept = await decisionsAt(first);
    expect(new Set(kept)).toEqual(new Set(['keep']));
    // Without the decisions, nothing would hold these removals now.
    await configure('guard.count=1000', 'guard.share=1');
    await run(first, 'pause', 'shanghai');

    expect((await run(first, 'replicas', 'switch', '--wait', '2m')).code).toBe(0);
    // The pool has added the site to the names of machines that it had admitted before.
    const leader = (await settled(site, true)).leader!.replace(`-${site.cluster}`, '');
    expect((await run(leader, 'status')).out).toMatch(/paused/i);
    await run(leader, 'resume', 'shanghai');
    await applications.instance(await applications.service({ serviceName: 'later' }));
    await poll(async () => ((await copiesOf('later')) === 1 ? true : undefined), limitMs, 500);
    expect(await decisionsAt(leader)).toEqual(kept);
    expect(await copiesOf('kept')).toBe(kept.length);
  });
});
