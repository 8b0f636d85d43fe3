// Checks cluster mode in a package: three replicas elect a leader with the etcd that it includes, and no etcd
// survives a crash of its daemon.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { withoutSettings } from '../environment.ts';
import { programName, type PackageTarget } from '../target.ts';
import { syncerAt } from './command-line.ts';
import { freePorts, isRunning, until } from './waiting.ts';

/** Throws what is wrong. */
export async function checkCluster(resources: string, target: PackageTarget): Promise<void> {
  const folder = await mkdtemp(path.join(tmpdir(), 'syncer-cluster-'));
  const node = path.join(resources, 'node', programName('node', target));
  const program = path.join(resources, 'daemon/index.js');
  const [registry, seed, ...ports] = await freePorts(7);
  // Without a PATH, the daemon can find no etcd but the package's.
  const env = { ...withoutSettings(process.env), PATH: '' };
  let output = '';
  const replicas = ['a', 'b', 'c'].map((name) => {
    const dataDir = path.join(folder, name);
    const flags = {
      mode: 'cluster',
      'cluster-name': 'check',
      node: name,
      'data-dir': dataDir,
      'cluster-port': ports.pop(),
      'sc-addr': `http://127.0.0.1:${registry ?? 0}`,
      'bind-addr': `127.0.0.1:${(name === 'a' ? seed : ports.pop()) ?? 0}`,
      'rpc-addr': '127.0.0.1:0',
      'join-addr': `127.0.0.1:${seed ?? 0}`,
    };
    const args = Object.entries(flags).map(([flag, value]) => `--${flag}=${value ?? 0}`);
    const child = spawn(node, [program, 'daemon', ...args], { env });
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => (output += text));
    }
    return { dataDir, child, exited: once(child, 'exit') };
  });
  const crash = async (): Promise<void> => {
    for (const { child } of replicas) child.kill('SIGKILL');
    await Promise.all(replicas.map(({ exited }) => exited));
  };

  try {
    const etcds: number[] = [];
    for (const { dataDir } of replicas) {
      await until('the replicas elect no leader', () => {
        if (replicas.some(({ child }) => child.exitCode !== null))
          throw new Error('a replica ended');
        // The command fails until this replica knows a leader.
        const status = syncerAt(node, program)(['cluster', 'status', '--data-dir', dataDir]);
        return status.catch(() => undefined);
      });
      etcds.push(Number(await readFile(path.join(dataDir, 'etcd/etcd.pid'), 'utf8')));
    }
    if (!etcds.every(isRunning)) throw new Error('an etcd.pid names no running process');
    await crash();
    await until('an etcd survives its daemon', () => !etcds.some(isRunning));
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new Error(`${reason}\n${output.slice(-4_000)}`, { cause: error });
  } finally {
    await crash();
    await rm(folder, { recursive: true, force: true, maxRetries: 10, retryDelay: 500 });
  }
}
