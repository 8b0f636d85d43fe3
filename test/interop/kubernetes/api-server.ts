// Runs a real Kubernetes API server without nodes and controllers. KUBERNETES_PEER_TOOL names the script that starts
// one (arguments: port, options). It prints READY. The token `syncer-admin` has all rights. The first start builds the
// server, which takes minutes, so these tests run only at night (TEST_NIGHTLY=1) or if KUBERNETES_PEER_TOOL is set.

import { spawn, type ChildProcess } from 'node:child_process';
import { existsSync } from 'node:fs';
import { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { Agent, fetch } from 'undici';
import { freePort } from '../../support/free-port.ts';
import { poll } from '../../support/poll.ts';

const beside = fileURLToPath(
  new URL('../../../../shared/tools/kubernetes/start.sh', import.meta.url),
);
const nightly = process.env.TEST_NIGHTLY === '1';

/** The script, or why these tests are skipped. */
export const kubernetesTool: { readonly path: string } | { readonly missing: string } = findTool();

function findTool(): typeof kubernetesTool {
  const named = process.env.KUBERNETES_PEER_TOOL ?? '';
  if (named !== '') {
    return existsSync(named)
      ? { path: named }
      : { missing: `KUBERNETES_PEER_TOOL: no file '${named}'` };
  }
  if (!nightly) {
    return { missing: 'Kubernetes is a nightly peer: TEST_NIGHTLY=1, or KUBERNETES_PEER_TOOL' };
  }
  return existsSync(beside)
    ? { path: beside }
    : { missing: 'KUBERNETES_PEER_TOOL names no script that starts an API server' };
}

/** Throws at night in CI if the tool is missing, because these tests must not be skipped there. */
export function requireToolAtNight(): void {
  const wanted = nightly && process.env.CI !== undefined;
  if ('missing' in kubernetesTool && wanted) throw new Error(kubernetesTool.missing);
}

/** The very first start builds the program, which takes 17 minutes on two cores beside other tests. */
export const startLimitMs = 1_800_000;
/** Needed because the certificate of the server is self-signed. */
const trusting = new Agent({ connect: { rejectUnauthorized: false } });

export interface ApiServer {
  readonly port: number;
  /** Makes a call with all rights. Throws if the server refuses it. */
  call(method: string, path: string, body?: object): Promise<unknown>;
  /** Restarts the server on the same port, without its data. */
  replace(): Promise<void>;
  close(): Promise<void>;
}

/** Starts a server. */
export async function startApiServer(): Promise<ApiServer> {
  if ('missing' in kubernetesTool) throw new Error(kubernetesTool.missing);
  const tool = kubernetesTool.path;
  const port = await freePort();
  let child: ChildProcess | undefined;
  // The script stops everything that it has started.
  const end = (): void => void child?.kill('SIGTERM');
  process.on('exit', end);

  const start = async (): Promise<void> => {
    const started = spawn('bash', [tool, String(port)], { stdio: ['ignore', 'pipe', 'pipe'] });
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
          ...(body === undefined ? {} : { 'content-type': 'application/json' }),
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
