// The check of the container image: the one for this machine's processor is started as a runtime would, with
// its own user, a root that cannot be written and a volume for its data.

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { promisify } from 'node:util';
import { application } from '../headless/image.ts';
import { sqliteAddon } from '../production-tree.ts';
import { isBuiltFor } from '../program-file.ts';
import { freePorts } from './waiting.ts';

const run = promisify(execFile);
const startTimeoutMs = 120_000;
const endTimeoutMs = 30_000;

interface Manifest {
  readonly manifests: readonly {
    readonly digest: string;
    readonly platform?: { readonly architecture: string };
  }[];
}

interface ImageConfig {
  readonly config: {
    readonly User: string;
    readonly Env: readonly string[];
    readonly Entrypoint: readonly string[];
    readonly Cmd: readonly string[];
    readonly Healthcheck: { readonly Test: readonly string[] };
  };
}

/** What a runtime does with a root, a volume and a user. The root and the volume are the first two words. */
const container = `set -e
mount --bind "$1" "$1"
mount --bind "$2" "$1/var/lib/syncer"
mkdir -p "$1/proc" "$1/dev"
mount -t proc proc "$1/proc"
mount --rbind /dev "$1/dev"
mount -t tmpfs tmpfs "$1/tmp"
mount -o remount,ro,bind "$1"
root=$1 user=$3
shift 3
exec chroot --userspec="$user" "$root" "$@"`;

/** Why no image can be started here, `undefined` where one can. */
export function whyNoContainer(): string | undefined {
  if (process.platform !== 'linux') return 'a container is started on Linux alone';
  return process.getuid?.() === 0 ? undefined : 'it was not started, because that needs root';
}

/**
 * Starts the image's daemon, asks it as a runtime does whether it is healthy, ends it, and starts it again with the
 * same volume. Throws what is wrong.
 */
export async function checkImage(archive: string): Promise<void> {
  const folder = await mkdtemp(path.join(tmpdir(), 'syncer-image-'));
  try {
    const root = path.join(folder, 'root');
    const data = path.join(folder, 'data');
    await mkdir(root);
    await mkdir(data);
    const { config } = await unpackImage(archive, path.join(folder, 'layout'), root);
    const [user = ''] = config.User.split(':');
    if (!/^[1-9]\d*$/.test(user)) throw new Error(`it runs as '${config.User}'`);
    await run('chown', [config.User, data]);
    const ports = await freePorts(3);
    const env: Readonly<Record<string, string>> = {
      ...(Object.fromEntries(config.Env.map((one) => one.split(/=(.*)/s, 2))) as Record<
        string,
        string
      >),
      SYNCER_CLUSTER_NAME: 'image',
      SYNCER_SC_ADDR: `http://127.0.0.1:${ports[0] ?? 0}`,
      SYNCER_BIND_ADDR: `127.0.0.1:${ports[0] ?? 0}`,
      SYNCER_RPC_ADDR: `127.0.0.1:${ports[1] ?? 0}`,
      SYNCER_METRICS_ADDR: `127.0.0.1:${ports[2] ?? 0}`,
    };
    const [, ...question] = config.Healthcheck.Test;
    // Runs in the container's mount namespace, because Node needs its devices.
    const isHealthy = (pid: number): Promise<boolean> =>
      run(
        'nsenter',
        [
          ...['--mount', '--target', String(pid)],
          ...['chroot', `--userspec=${config.User}`, root, ...question],
        ],
        { env: { ...env, PATH: process.env.PATH } },
      ).then(
        () => true,
        () => false,
      );
    const command = [...config.Entrypoint, ...config.Cmd];
    const words = ['-c', container, 'sh', root, data, config.User, ...command];
    for (const time of ['first', 'second']) {
      const before = (await readdir(data)).length;
      if (time === 'second' && before === 0) throw new Error('it keeps nothing in its volume');
      await startAndEnd(words, env, isHealthy);
    }
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

async function startAndEnd(
  words: readonly string[],
  env: Readonly<Record<string, string>>,
  isHealthy: (pid: number) => Promise<boolean>,
): Promise<void> {
  const child = spawn('unshare', ['--mount', '--propagation', 'private', 'sh', ...words], {
    env: { ...env, PATH: process.env.PATH ?? '' },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let said = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => (said += text));
  }
  const ended = once(child, 'exit') as Promise<[number | null, string | null]>;
  try {
    const until = Date.now() + startTimeoutMs;
    while (!(await isHealthy(child.pid ?? 0))) {
      if (child.exitCode !== null) throw new Error(`it ended with ${child.exitCode}: ${said}`);
      if (Date.now() > until) throw new Error(`it does not say that it is healthy: ${said}`);
      await wait(500);
    }
    child.kill('SIGTERM');
    const patience = AbortSignal.timeout(endTimeoutMs);
    const [code] = await Promise.race([ended, once(patience, 'abort').then(() => ['late'])]);
    if (code !== 0) throw new Error(`after SIGTERM it ended with ${String(code)}: ${said}`);
  } finally {
    child.kill('SIGKILL');
  }
}

/** Unpacks what is for this machine into `root`, and checks that the programs for each processor are its own. */
async function unpackImage(archive: string, layout: string, root: string): Promise<ImageConfig> {
  await mkdir(layout);
  await run('tar', ['-xf', archive, '-C', layout]);
  const read = async <Content>(digest: string): Promise<Content> =>
    JSON.parse(await readFile(blob(digest), 'utf8')) as Content;
  const blob = (digest: string): string => path.join(layout, 'blobs', digest.replace(':', '/'));
  const top = JSON.parse(await readFile(path.join(layout, 'index.json'), 'utf8')) as Manifest;
  const { manifests } = await read<Manifest>(top.manifests[0]?.digest ?? '');
  let own: ImageConfig | undefined;
  for (const processor of ['x64', 'arm64'] as const) {
    const architecture = processor === 'x64' ? 'amd64' : processor;
    const found = manifests.find(({ platform }) => platform?.architecture === architecture);
    if (found === undefined) throw new Error(`it has nothing for ${architecture}`);
    const { config, layers } = await read<{
      readonly config: { readonly digest: string };
      readonly layers: readonly { readonly digest: string }[];
    }>(found.digest);
    const isOwn = processor === process.arch;
    const folder = isOwn ? root : `${layout}-${processor}`;
    await mkdir(folder, { recursive: true });
    for (const { digest } of layers) await run('tar', ['-xzf', blob(digest), '-C', folder]);
    const target = { platform: 'linux', processor } as const;
    for (const program of [
      'node/node',
      'etcd/etcd',
      `daemon/node_modules/${sqliteAddon(target)}`,
    ]) {
      const file = path.join(folder, application, program);
      if (await isBuiltFor(file, target)) continue;
      throw new Error(`its ${program} for ${architecture} is built for another processor`);
    }
    if (isOwn) own = await read<ImageConfig>(config.digest);
  }
  if (own === undefined) throw new Error(`it has nothing for ${process.arch}`);
  return own;
}
