// Runs a real Go syncer. GO_SYNCER_BIN names a build of version 1.4.8, and GO_SYNCER_13_BIN one of 1.3.0.

import { spawn } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stringify } from 'yaml';
import type { CertificateFiles } from './certificates.ts';
import { freePort } from './free-port.ts';
import { missingProgram, pathFrom } from './missing.ts';
import { poll } from './poll.ts';

export type GoVersion = '1.3' | '1.4';

const variables = { '1.3': 'GO_SYNCER_13_BIN', '1.4': 'GO_SYNCER_BIN' } as const;

export interface GoSyncerOptions {
  /** Default: 1.4. */
  readonly version?: GoVersion;
  readonly cluster: string;
  readonly registry: string;
  readonly plugin?: 'servicecenter' | 'eureka';
  /** A gossip address. */
  readonly join?: string;
  readonly node?: string;
  /** A loopback address. Version 1.3 would listen on all addresses if it were given 127.0.0.1. */
  readonly host?: string;
  /** One of three. It is ready only when all three run. */
  readonly isReplica?: boolean;
  /** For its RPC port. Only version 1.3 can switch TLS on. */
  readonly tls?: CertificateFiles;
}

export interface GoSyncer {
  readonly cluster: string;
  readonly node: string;
  readonly gossip: string;
  readonly rpc: string;
  /** Its working directory, which contains `syncer-data`. */
  readonly directory: string;
  /** Its command line after the name of the program. */
  readonly args: readonly string[];
  pid(): number;
  /** What it has printed. */
  output(): string;
  isRunning(): boolean;
  /** Ends the process, and keeps the directory. */
  stop(signal?: NodeJS.Signals): Promise<void>;
  /** Starts it again with the same command line. */
  start(): Promise<void>;
  close(): Promise<void>;
}

/** Returns why this version cannot run here, or `undefined`. */
export function goSyncerUnavailable(version: GoVersion = '1.4'): string | undefined {
  const variable = variables[version];
  if (pathFrom(variable) !== undefined) return undefined;
  return missingProgram('go-syncer', `set ${variable} to a build of the Go syncer ${version}`);
}

/** A Go syncer crashes if a peer announces between its join and the start of its etcd. A service manager starts it again. */
const earlyAnnouncement = /nil pointer dereference[^]*\(\*Server\)\.userEvent/;

/** Starts a Go syncer, and waits until it runs. It announces at once, and then every 30 s. */
export async function startGoSyncer(options: GoSyncerOptions): Promise<GoSyncer> {
  const { version = '1.4', cluster, node = `${cluster}-go` } = options;
  const program = pathFrom(variables[version]);
  if (program === undefined) throw new Error(goSyncerUnavailable(version));
  const host = options.host ?? (version === '1.3' ? '127.0.0.2' : '127.0.0.1');
  const [gossip, rpc] = [`${host}:${await freePort(host)}`, `${host}:${await freePort(host)}`];
  const peerPort = await freePort(host);
  const directory = await mkdtemp(join(tmpdir(), 'go-syncer-'));
  const { registry, join: seed, plugin, tls } = options;
  const flags = {
    mode: options.isReplica === true ? 'cluster' : undefined,
    node,
    'bind-addr': gossip,
    'rpc-addr': rpc,
    config: tls && (await writeTlsConfig(directory, tls)),
    ...(version === '1.3'
      ? { 'sc-addr': registry, 'join-addr': seed, 'sc-plugin': plugin }
      : { registry, join: seed, plugin }),
    ...(version === '1.3'
      ? { 'cluster-name': cluster, 'cluster-port': String(peerPort) }
      : { cluster, 'peer-addr': `${host}:${peerPort}` }),
  };
  const args = [
    'daemon',
    ...Object.entries(flags).flatMap(([flag, value]) => (value ? [`--${flag}`, value] : [])),
  ];

  let output = '';
  let child: ReturnType<typeof spawn> | undefined;
  const isRunning = (): boolean => child?.exitCode === null && child.signalCode === null;
  const stop = async (signal: NodeJS.Signals = 'SIGTERM'): Promise<void> => {
    const ending = child;
    if (ending === undefined || !isRunning()) return;
    const ended = new Promise((resolve) => ending.once('exit', resolve));
    ending.kill(signal);
    const patience = setTimeout(() => ending.kill('SIGKILL'), 10_000);
    await ended;
    clearTimeout(patience);
  };
  const start = async (triesLeft = 5): Promise<void> => {
    const from = output.length;
    child = spawn(program, args, { cwd: directory, stdio: ['ignore', 'pipe', 'pipe'] });
    for (const stream of [child.stdout, child.stderr]) {
      stream?.on('data', (chunk: Buffer) => (output += chunk.toString()));
    }
    const ready = version === '1.3' ? 'Handle Tick' : 'start service done';
    const mark = options.isReplica === true ? 'EventMemberJoin' : ready;
    const hasStarted = (): boolean => output.includes(mark, from);
    await poll(() => hasStarted() || !isRunning() || undefined, 60_000).catch(() => undefined);
    if (hasStarted()) return;
    await stop('SIGKILL');
    if (triesLeft > 0 && earlyAnnouncement.test(output.slice(from))) return start(triesLeft - 1);
    throw new Error(`the Go syncer ${node} did not start:\n${output.slice(-3_000)}`);
  };
  const close = async (): Promise<void> => {
    await stop('SIGKILL');
    await rm(directory, { recursive: true, force: true });
  };
  await start().catch(async (error: unknown) => {
    await close();
    throw error;
  });
  const place = { cluster, node, gossip, rpc, directory, args };
  const pid = (): number => child?.pid ?? 0;
  return { ...place, pid, output: () => output, isRunning, stop, start, close };
}

/** Version 1.3 crashes on a file that lacks one of the two sections. */
async function writeTlsConfig(directory: string, files: CertificateFiles): Promise<string> {
  const file = join(directory, 'config.yaml');
  const tls = {
    enabled: true,
    verify_peer: true,
    min_version: 'TLSv1.2',
    ca_file: files.caFile,
    cert_file: files.certFile,
    key_file: files.keyFile,
  };
  const servicecenter = { tls_config: { enabled: false } };
  await writeFile(file, stringify({ tls_config: tls, servicecenter }));
  return file;
}
