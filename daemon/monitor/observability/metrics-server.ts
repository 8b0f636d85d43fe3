// `/metrics`, `/healthz` and `/readyz` over HTTP.
// `/healthz` means that the process answers, `/readyz` that it is useful. A restart does not help against an
// unreachable registry, so that fails only `/readyz`.

import { createServer } from 'node:http';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { errorMessage } from '../../../proto/error-message.ts';
import { ConnectionLimiter } from '../../support/connection-limiter.ts';
import { listenOn } from '../../support/listen.ts';

/** Answers of the two health checks. */
export interface Readiness {
  readonly ready: boolean;
  /** Why not; part of the answer. */
  readonly reason: string;
}

export interface MetricsServerSettings {
  readonly host: string;
  readonly port: number;
  readonly metrics: { readonly contentType: string; metrics(): Promise<string> };
  /** Ready once the registry has been read completely. */
  readonly readiness: () => Readiness;
}

export interface MetricsServer {
  readonly host: string;
  readonly port: number;
  close(): Promise<void>;
}

/** When it is reached, the host with the most connections loses one. */
const largestConnectionCount = 100;

/** Listens; rejects with `listen.in-use`, `listen.not-ours` or `listen.permission`. */
export async function serveMetrics(settings: MetricsServerSettings): Promise<MetricsServer> {
  const server = createServer((request, response) => void answer(settings, request, response));
  // A scrape is short, so slow clients are something else.
  server.headersTimeout = 5000;
  server.requestTimeout = 10_000;
  const limiter = new ConnectionLimiter(largestConnectionCount);
  server.prependListener('connection', (socket) => void limiter.take(socket));
  const { address, port } = await listenOn(server, settings, '--metrics-addr');
  return {
    host: address,
    port,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

async function answer(
  settings: MetricsServerSettings,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const send = (status: number, type: string, text: string): void => {
    response.writeHead(status, { 'content-type': type, 'cache-control': 'no-store' });
    response.end(request.method === 'HEAD' ? undefined : text);
  };
  const plain = 'text/plain; charset=utf-8';
  if (request.method !== 'GET' && request.method !== 'HEAD') {
    send(405, plain, 'only GET and HEAD\n');
    return;
  }
  try {
    switch (request.url?.split('?')[0]) {
      case '/metrics':
        send(200, settings.metrics.contentType, await settings.metrics.metrics());
        return;
      case '/healthz':
        send(200, plain, 'ok\n');
        return;
      case '/readyz': {
        const { ready, reason } = settings.readiness();
        send(ready ? 200 : 503, plain, ready ? 'ok\n' : `${reason}\n`);
        return;
      }
      default:
        send(404, plain, '/metrics, /healthz, /readyz\n');
    }
  } catch (thrown) {
    send(500, plain, `${errorMessage(thrown)}\n`);
  }
}
