// Checks cluster mode in a package: three replicas elect a leader with the etcd that it includes, and no etcd
// survives a crash of its daemon.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { errorMessage } from '../../../proto/error-message.ts';
import { startLabRegistry } from '../../../daemon/lab/lab.ts';
import { withoutSettings } from '../environment.ts';
import { programName, type PackageTarget } from '../target.ts';
import { syncerAt } from './command-line.ts';
import { freePorts, isRunning, until } from './waiting.ts';

/** Throws what is wrong. */
export async function checkCluster(resources: string, target: PackageTarget): Promise<void> {
  const folder = await mkdtemp(path.join(tmpdir(), 'syncer-cluster-'));
  const node = path.join(resources, 'node', programName('node', target));
  const program = path.join(resources, 'daemon/index.js');
  const registry = await startLabRegistry();
  const [seed, ...ports] = await freePorts(6);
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
      'sc-addr': registry.url,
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

  const etcdOf = async (dataDir: string): Promise<number | false> => {
    if (replicas.some(({ child }) => child.exitCode !== null)) throw new Error('a replica ended');
    const pid = Number(await readFile(path.join(dataDir, 'etcd/etcd.pid'), 'utf8').catch(() => ''));
    return pid > 0 && isRunning(pid) && pid;
  };

  try {
    for (const { dataDir } of replicas)
      await until('a replica starts no etcd', () => etcdOf(dataDir));
    // The command fails until the replica knows a leader.
    const status = ['replicas', 'status', '--data-dir', path.join(folder, 'a')];
    await until('the replicas elect no leader', () =>
      syncerAt(
        node,
        program,
      )(status).catch((error: unknown) => void (output += `${String(error)}\n`)),
    );
    const etcds = await Promise.all(
      replicas.map(({ dataDir }) => until('an etcd has ended', () => etcdOf(dataDir))),
    );
    await crash();
    await until('an etcd survives its daemon', () => !etcds.some(isRunning));
  } catch (error) {
    const reason = errorMessage(error);
    throw new Error(`${reason}\n${output.slice(-4_000)}`, { cause: error });
  } finally {
    await crash();
    await registry.close();
    await rm(folder, { recursive: true, force: true, maxRetries: 10, retryDelay: 500 });
  }
}
