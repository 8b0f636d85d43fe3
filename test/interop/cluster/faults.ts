// Faults of one replica for the chaos test. After each, all three replicas run again. Faults of a machine need a host
// of its own (network namespaces), and some need a small disk and a fake clock.

import { execFile, execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { promisify } from 'node:util';
import { expect } from 'vitest';
import { randomInt, type Random } from '../../../daemon/support/random.ts';
import type { TestDaemon } from '../../support/daemon.ts';
import { etcdPid } from '../../support/etcd-process.ts';
import type { Host, Network } from '../../support/netns.ts';
import { poll } from '../../support/poll.ts';
import type {
  ReplicaSite,
  ReplicaSites,
  ReplicaStartOptions,
} from '../../support/replica-sites.ts';
import { syncerProgram } from '../../support/syncer-program.ts';

const fakeTime = ['/usr/lib/x86_64-linux-gnu', '/usr/lib/aarch64-linux-gnu', '/usr/local/lib']
  .map((directory) => path.join(directory, 'faketime', 'libfaketimeMT.so.1'))
  .find((file) => existsSync(file));

/** Prepares a small disk and fake clocks for the replicas, if the machine allows it. Close them at the end. */
export function prepareMachines() {
  const root = path.join(tmpdir(), `syncer-chaos-${process.pid}`);
  const disk = path.join(root, 'disk');
  mkdirSync(disk, { recursive: true });
  const mounted =
    process.getuid?.() === 0 &&
    spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=400m', 'none', disk]).status === 0;
  return {
    disk: mounted ? disk : undefined,
    /** Returns the settings of a replica whose clock can jump. */
    clockOf(node: string): ReplicaStartOptions {
      if (fakeTime === undefined) return {};
      if (!existsSync(path.join(root, node))) this.stepClock(node, '+0');
      const env = {
        LD_PRELOAD: fakeTime,
        FAKETIME_TIMESTAMP_FILE: path.join(root, node),
        FAKETIME_CACHE_DURATION: '1',
        FAKETIME_DONT_FAKE_MONOTONIC: '1',
      };
      return { env };
    },
    stepClock: (node: string, offset: string) => writeFileSync(path.join(root, node), offset),
    close() {
      if (mounted) execFileSync('umount', ['-l', disk]);
      rmSync(root, { recursive: true, force: true });
    },
  };
}

export interface Stage {
  readonly guide: ReplicaSites;
  readonly site: ReplicaSite;
  readonly far: TestDaemon;
  readonly random: Random;
  /** `undefined` if everything runs on loopback. */
  readonly network: Network | undefined;
  readonly machines: ReturnType<typeof prepareMachines> | undefined;
}

export type Fault = (node: string) => Promise<void>;

/** Starts a replica of the stage. */
export function startOn({ guide, site, far, machines }: Stage, node: string): Promise<void> {
  return guide.startReplica(site, node, { ...machines?.clockOf(node), join: [far.gossip] });
}

/** Returns the faults of a process, which need no host of their own. */
export function processFaults(stage: Stage): Readonly<Record<string, Fault>> {
  const { site, random } = stage;
  const pause = async (pids: readonly number[], limitMs: number): Promise<void> => {
    for (const pid of pids) process.kill(pid, 'SIGSTOP');
    try {
      await wait(300 + randomInt(random, limitMs));
    } finally {
      for (const pid of pids) process.kill(pid, 'SIGCONT');
    }
  };
  return {
    async killed(node) {
      const daemon = site.replicas.get(node)!;
      site.replicas.delete(node);
      await daemon.stop('SIGKILL');
      await wait(randomInt(random, 3_000));
      await startOn(stage, node);
    },
    async stopped(node) {
      const daemon = site.replicas.get(node)!;
      site.replicas.delete(node);
      expect(await daemon.stop()).toBe(0);
      await wait(randomInt(random, 3_000));
      await startOn(stage, node);
    },
    paused: (node) => pause([site.replicas.get(node)!.pid], 9_000),
    async etcdKilled(node) {
      process.kill(await etcdPid(site, node), 'SIGKILL');
    },
    etcdPaused: async (node) => pause([await etcdPid(site, node)], 6_000),
    leadMoved: (node) => ask(stage, node, 'transfer-leader'),
  };
}

/** Returns the faults of a machine. */
export function machineFaults(stage: Stage): Readonly<Record<string, Fault>> {
  const { site, random, network, machines } = stage;
  if (network === undefined || machines === undefined) return {};
  const hostOf = (node: string): Host => site.machines.get(node)!.host!;
  const others = (node: string): readonly string[] =>
    [...site.machines.keys()].filter((one) => one !== node);
  const cut = async (ways: readonly (readonly [Host, Host])[]): Promise<void> => {
    for (const [from, to] of ways) network.cut(from, to);
    await wait(2_500 + randomInt(random, 5_000));
    for (const [from, to] of ways) network.heal(from, to);
  };
  const outward = (node: string) =>
    others(node).map((other) => [hostOf(node), hostOf(other)] as const);
  const inward = (node: string) =>
    others(node).map((other) => [hostOf(other), hostOf(node)] as const);
  return {
    async frozen(node) {
      const pids = [site.replicas.get(node)!.pid, await etcdPid(site, node)];
      for (const pid of pids) process.kill(pid, 'SIGSTOP');
      await wait(2_500 + randomInt(random, 5_000));
      for (const pid of pids) process.kill(pid, 'SIGCONT');
    },
    /** Cut off from the other two, but not from the registry. */
    isolated: (node) => cut([...outward(node), ...inward(node)]),
    outgoingCut: (node) => cut(outward(node)),
    incomingCut: (node) => cut(inward(node)),
    /** Like a slow disk: etcd waits more than it works. */
    async slowDisk(node) {
      const pid = await etcdPid(site, node);
      for (let stall = 0; stall < 25; stall += 1) {
        process.kill(pid, 'SIGSTOP');
        await wait(40 + randomInt(random, 300));
        process.kill(pid, 'SIGCONT');
        await wait(30);
      }
    },
    async fullDisk() {
      const { disk } = machines;
      if (disk === undefined) return;
      const full = path.join(disk, 'full');
      const { bavail, bsize } = statfsSync(disk);
      try {
        writeFileSync(full, Buffer.alloc(bavail * bsize + bsize));
      } catch {
        // The disk is full now.
      }
      await wait(3_000 + randomInt(random, 3_000));
      rmSync(full, { force: true });
    },
    async clockSteps(node) {
      for (const offset of ['+3600', '-3600', '+0']) {
        machines.stepClock(node, offset);
        await wait(1_000 + randomInt(random, 1_500));
      }
    },
    replaced: (node) => ask(stage, others(node)[0]!, 'replace', node),
    async etcdRestarted(node) {
      process.kill(await etcdPid(site, node), 'SIGTERM');
    },
  };
}

/** Runs `syncer replicas` at a replica. Tries again while nobody leads, for example after the previous round. */
async function ask({ site }: Stage, node: string, ...words: readonly string[]): Promise<void> {
  const { dataDir } = site.machines.get(node)!;
  const command = [process.execPath, syncerProgram, 'replicas', ...words, '--data-dir', dataDir];
  await poll(() => promisify(execFile)(command[0]!, command.slice(1)), 60_000, 1_000);
}
