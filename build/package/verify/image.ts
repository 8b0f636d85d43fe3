// The check of the container image: the one for this machine's processor is started as a runtime would, with
// its own user, a root that cannot be written and a volume for its data.

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtempDisposable, readdir, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { promisify } from 'node:util';
import { application } from '../headless/image.ts';
import { sqliteAddon } from '../production-tree.ts';
import { isBuiltFor } from '../program-file.ts';
import { startClosedPool } from './closed-pool.ts';
import type { Variables } from './command-line.ts';
import type { Expected } from './findings.ts';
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

/** An unpacked image with an empty volume. */
export interface Container {
  readonly root: string;
  readonly volume: string;
  readonly config: ImageConfig['config'];
  /** The image's variables, and this machine's PATH for the tools that start it. */
  readonly environment: Variables;
  /** Returns the command line that runs the image's entry point. */
  command(args?: readonly string[]): readonly [string, ...string[]];
}

/** Unpacks the image below `folder`. */
export async function createContainer(
  archive: string,
  folder: string,
  withoutEtcd: boolean,
): Promise<Container> {
  const root = path.join(folder, 'root');
  const volume = path.join(folder, 'data');
  await mkdir(root);
  await mkdir(volume);
  const { config } = await unpackImage(archive, path.join(folder, 'layout'), root, withoutEtcd);
  const [user = ''] = config.User.split(':');
  if (!/^[1-9]\d*$/.test(user)) throw new Error(`it runs as '${config.User}'`);
  await run('chown', [config.User, volume]);
  const variables = Object.fromEntries(
    config.Env.map((one) => one.split(/=(.*)/s, 2)),
  ) as Variables;
  return {
    root,
    volume,
    config,
    environment: { ...variables, PATH: process.env.PATH ?? '' },
    command: (args = config.Cmd) => [
      'unshare',
      ...['--mount', '--propagation', 'private', 'sh', '-c', container],
      ...['sh', root, volume, config.User, ...config.Entrypoint, ...args],
    ],
  };
}

/**
 * Lets the image's daemon join a closed pool, asks it as a runtime does whether it is healthy, ends it, and starts it again
 * with the same volume. Throws what is wrong.
 */
export async function checkImage(
  archive: string,
  { withoutEtcd = false }: Expected,
): Promise<void> {
  await using folder = await mkdtempDisposable(path.join(tmpdir(), 'syncer-image-'));
  const image = await createContainer(archive, folder.path, withoutEtcd);
  await using pool = await startClosedPool();
  const [metricsPort = 0] = await freePorts(1);
  const variables = { ...pool.variables, SYNCER_METRICS_ADDR: `127.0.0.1:${metricsPort}` };
  await startAndEnd(image, variables, () => pool.waitUntilInSync());
  if ((await readdir(image.volume)).length === 0) throw new Error('it keeps nothing in its volume');
  await startAndEnd(image, variables);
}

async function startAndEnd(
  image: Container,
  variables: Variables,
  whileHealthy?: () => Promise<void>,
): Promise<void> {
  const env = { ...image.environment, ...variables };
  const [, ...question] = image.config.Healthcheck.Test;
  // Runs in the container's mount namespace, because Node needs its devices.
  const isHealthy = (pid: number): Promise<boolean> =>
    run(
      'nsenter',
      [
        ...['--mount', '--target', String(pid)],
        ...['chroot', `--userspec=${image.config.User}`, image.root, ...question],
      ],
      { env },
    ).then(
      () => true,
      () => false,
    );
  const [file, ...words] = image.command();
  const child = spawn(file, words, { env, stdio: ['ignore', 'pipe', 'pipe'] });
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
    await whileHealthy?.();
    child.kill('SIGTERM');
    const patience = AbortSignal.timeout(endTimeoutMs);
    const [code] = await Promise.race([ended, once(patience, 'abort').then(() => ['late'])]);
    if (code !== 0) throw new Error(`after SIGTERM it ended with ${String(code)}: ${said}`);
  } finally {
    child.kill('SIGKILL');
  }
}

/** Unpacks what is for this machine into `root`, and checks that the programs for each processor are its own. */
async function unpackImage(
  archive: string,
  layout: string,
  root: string,
  withoutEtcd: boolean,
): Promise<ImageConfig> {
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
      if (program === 'etcd/etcd' && withoutEtcd) continue;
      if (await isBuiltFor(file, target)) continue;
      throw new Error(`its ${program} for ${architecture} is built for another processor`);
    }
    if (isOwn) own = await read<ImageConfig>(config.digest);
  }
  if (own === undefined) throw new Error(`it has nothing for ${process.arch}`);
  return own;
}
