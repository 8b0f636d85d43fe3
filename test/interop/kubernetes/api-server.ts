// Runs a real Kubernetes API server with `../servers/kubernetes.sh`. The token `syncer-admin` has all permissions.

import { spawn, type ChildProcess } from 'node:child_process';
import { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { Agent, fetch } from 'undici';
import { poll } from '../../support/poll.ts';
import { freePortRange } from '../../support/free-port.ts';
import { serverCommand } from '../servers/servers.ts';

/** The very first start downloads the program. */
export const startLimitMs = 600_000;
/** Needed because the certificate of the server is self-signed. */
const trusting = new Agent({ connect: { rejectUnauthorized: false } });

export interface ApiServer {
  readonly port: number;
  /** Makes a call with all permissions. Throws if the server rejects it. `PATCH` is a server-side apply. */
  call(method: string, path: string, body?: object): Promise<unknown>;
  /** Restarts the server on the same port, without its data. */
  replace(): Promise<void>;
  close(): Promise<void>;
}

export interface ApiServerOptions {
  /** Also runs the real controllers for endpoints, slices, garbage, namespaces, quotas, budgets and Deployments. */
  readonly controllers?: boolean;
  /** Options of kube-apiserver, which override those of the script. */
  readonly flags?: readonly string[];
  /** The etcd of another server, whose cluster this one joins. */
  readonly etcd?: string;
}

/** Starts a server. */
export async function startApiServer({
  controllers = false,
  flags = [],
  etcd,
}: ApiServerOptions = {}): Promise<ApiServer> {
  const port = await freePortRange(3);
  const [program, ...words] = serverCommand(
    'kubernetes',
    port,
    ...(controllers ? ['--controllers'] : []),
    ...(etcd === undefined ? [] : [`--etcd-servers=${etcd}`]),
    ...flags,
  );
  let child: ChildProcess | undefined;
  // The script stops everything that it has started.
  const end = (): void => void child?.kill('SIGTERM');
  process.on('exit', end);

  const start = async (): Promise<void> => {
    const started = spawn(program, words, { stdio: ['ignore', 'pipe', 'pipe'] });
    child = started;
    // Lets this process end even if nobody closes the server.
    started.unref();
    const said: string[] = [];
    for (const stream of [started.stdout, started.stderr]) {
      createInterface({ input: stream }).on('line', (line) => {
        said.push(line);
        if (said.length > 50) said.shift();
      });
      if (stream instanceof Socket) stream.unref();
    }
    await poll(
      () => started.exitCode !== null || said.includes('READY') || undefined,
      startLimitMs,
    );
    if (started.exitCode !== null) throw new Error(`the API server ended:\n${said.join('\n')}`);
  };
  const stop = async (): Promise<void> => {
    const ending = child;
    if (ending?.exitCode !== null) return;
    const exited = new Promise((resolve) => ending.once('exit', resolve));
    // Keeps this process alive until the server has ended.
    ending.ref();
    end();
    await exited;
  };
  await start();
  return {
    port,
    async call(method, path, body) {
      const answer = await fetch(`https://127.0.0.1:${port}${path}`, {
        method,
        dispatcher: trusting,
        headers: {
          authorization: 'Bearer syncer-admin',
          ...(body === undefined
            ? {}
            : {
                'content-type':
                  method === 'PATCH' ? 'application/apply-patch+yaml' : 'application/json',
              }),
        },
        ...(body === undefined ? {} : { body: JSON.stringify(body) }),
      });
      const text = await answer.text();
      if (!answer.ok) throw new Error(`${method} ${path}: ${answer.status} ${text}`);
      return JSON.parse(text) as unknown;
    },
    async replace() {
      await stop();
      await start();
    },
    async close() {
      await stop();
      process.off('exit', end);
    },
  };
}
