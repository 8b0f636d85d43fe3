// The real clients of a cluster. A variable names each program. Without it, conda-forge's build is installed once.

import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { missingCommand, pathFrom } from '../../support/missing.ts';
import { kubernetesMissing } from '../servers/servers.ts';
import type { ApiServer } from './api-server.ts';
import { kubeconfigOf } from './fixture.ts';

const variables = {
  kubectl: 'KUBECTL_BIN',
  helm: 'HELM_BIN',
  helm3: 'HELM3_BIN',
  coredns: 'COREDNS_BIN',
  'kube-proxy': 'KUBE_PROXY_BIN',
} as const;
type Program = keyof typeof variables;

const script = join(import.meta.dirname, '../servers/kubernetes.sh');

/** Returns why the API server or one of these programs cannot run, or `undefined`. */
export function clusterMissing(...programs: readonly Program[]): string | undefined {
  const unnamed = programs.find((program) => pathFrom(variables[program]) === undefined);
  return (
    kubernetesMissing ??
    (unnamed && missingCommand('micromamba', `install it, or set ${variables[unnamed]}`))
  );
}

/** Returns the path of a program. The very first call downloads it. */
export async function programPath(program: Program): Promise<string> {
  return (
    pathFrom(variables[program]) ??
    (await promisify(execFile)('bash', [script, '--install', program])).stdout.trim()
  );
}

/** Runs a program with `input` on its standard input, and returns its output. Throws its error message if it fails. */
export type Command = (args: readonly string[], input?: string | object) => Promise<string>;

export interface ClusterClients {
  /** A file with all permissions, for the namespace `default`. */
  readonly kubeconfig: string;
  /** For files of the test. `close` removes it. */
  readonly folder: string;
  readonly kubectl: Command;
  readonly helm: Command;
  readonly helm3: Command;
  close(): Promise<void>;
}

/** Returns `kubectl` and `helm` for a server. They use none of the user's own settings. */
export async function clientsOf({ port }: Pick<ApiServer, 'port'>): Promise<ClusterClients> {
  const folder = await mkdtemp(join(tmpdir(), 'kubectl-'));
  const kubeconfig = join(folder, 'config');
  await writeFile(kubeconfig, kubeconfigOf(port, 'default'), { mode: 0o600 });
  const env = { PATH: process.env.PATH, HOME: folder, KUBECONFIG: kubeconfig };
  const command =
    (program: Program): Command =>
    async (args, input = '') => {
      const running = promisify(execFile)(await programPath(program), args, { env });
      // A program that fails early does not read its input, and its exit code says so.
      running.child.stdin?.on('error', () => undefined);
      running.child.stdin?.end(typeof input === 'string' ? input : JSON.stringify(input));
      return (await running).stdout;
    };
  return {
    kubeconfig,
    folder,
    kubectl: command('kubectl'),
    helm: command('helm'),
    helm3: command('helm3'),
    close: () => rm(folder, { recursive: true, force: true }),
  };
}
