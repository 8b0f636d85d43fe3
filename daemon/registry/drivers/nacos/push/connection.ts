// A gRPC connection to a Nacos server, which reports changed services. The server identifies a
// client by its connection, so subscriptions end with it (docs/protocols/nacos.md, "gRPC").

import type { Buffer } from 'node:buffer';
import {
  Client,
  type ChannelCredentials,
  type ClientUnaryCall,
  type ServiceError,
} from '@grpc/grpc-js';
import { sleep, type Clock, type Timer } from '../../../../support/clock.ts';
import type { Json } from '../../../http/json.ts';
import type { ServiceLocation } from '../wire.ts';
import { clientName } from '../wire.ts';
import { decodeMessage, encodeMessage, type Message } from './envelope.ts';

export interface ConnectionOptions {
  /** `host:port`. */
  readonly target: string;
  readonly credentials: ChannelCredentials;
  /** The name that the server's certificate must have, instead of the host. */
  readonly serverName?: string | undefined;
  /** Deadline of each request. */
  readonly timeoutMs: number;
  readonly clock: Clock;
  /** Closes the connection, even while it is being opened. */
  readonly signal: AbortSignal;
  /** Returns the headers of a request: the login token. */
  headers(): Promise<Readonly<Record<string, string>>>;
  /** Called when a service with this name and group changed, in any namespace. */
  changed(service: Omit<ServiceLocation, 'project'>): void;
}

/** Why a connection ended. */
export interface Disconnect {
  readonly detail: string;
  /** The server that we should use instead, as `host:port` with its HTTP port. */
  readonly next: string | undefined;
}

export interface PushConnection {
  /** Sends a request. Rejects with the reason if it fails or is rejected. */
  request(type: string, body: Json): Promise<Json>;
  /** Resolves when the connection has ended, for any reason. */
  readonly ended: Promise<Disconnect>;
  /** `reason` becomes the `detail` of the end. */
  close(reason: string): void;
}

const asIs = (bytes: Buffer): Buffer => bytes;
/** A server drops a client that is silent for 20 s. Official clients send something every 5 s. */
const beatMs = 5_000;
/** A server knows a new connection only after a moment. It is asked again after this time. */
const setupRetryMs = 50;
/** Error code if the server does not know the connection yet, or no longer knows it. */
const unregistered = 301;
/** A push contains all instances of its service. This is enough for 50,000 with full metadata. */
const maxMessageBytes = 64 * 1024 * 1024;

/** An answer with an error code. */
class RefusedError extends Error {
  override readonly name = 'RefusedError';
  readonly code: unknown;
  constructor(type: string, { errorCode, resultCode, message }: Json) {
    const code = errorCode ?? resultCode;
    const reason = typeof message === 'string' ? message : '';
    super(`${type}: code ${String(code)} ${reason}`.trim().slice(0, 200));
    this.code = code;
  }
}

/** Opens a connection. Resolves when the server knows it, or rejects with the reason. */
export async function openConnection(options: ConnectionOptions): Promise<PushConnection> {
  const client = new Client(options.target, options.credentials, {
    // Use one connection for the stream and the requests, and do not share it.
    'grpc.use_local_subchannel_pool': 1,
    'grpc.max_receive_message_length': maxMessageBytes,
    'grpc.enable_retries': 0,
    'grpc.enable_http_proxy': 0,
    'grpc.service_config_disable_resolution': 1,
    ...(options.serverName !== undefined && {
      'grpc.ssl_target_name_override': options.serverName,
    }),
  });
  const ended = Promise.withResolvers<Disconnect>();
  let closed = false;
  let beat: Timer | undefined;
  const open = new Set<ClientUnaryCall>();
  const end = (detail: string, next?: string): void => {
    if (closed) return;
    closed = true;
    beat?.cancel();
    options.signal.removeEventListener('abort', stop);
    for (const call of open) call.cancel();
    stream.cancel();
    client.close();
    ended.resolve({ detail, next });
  };

  const stop = (): void => end('stopped');

  const request: PushConnection['request'] = async (type, body) => {
    const headers = await options.headers();
    const answer = await new Promise<Message>((resolve, reject) => {
      const call = client.makeUnaryRequest(
        '/Request/request',
        asIs,
        decodeMessage,
        encodeMessage({ type, headers, body }),
        { deadline: Date.now() + options.timeoutMs },
        (error: ServiceError | null, message?: Message) => {
          open.delete(call);
          if (message === undefined) reject(new Error(`${type}: ${error?.details ?? 'no answer'}`));
          else resolve(message);
        },
      );
      open.add(call);
    });
    if (answer.body.resultCode !== 200) throw new RefusedError(type, answer.body);
    return answer.body;
  };

  const stream = client.makeBidiStreamRequest('/BiRequestStream/requestBiStream', asIs, asIs);
  stream.on('error', (error) => end((error as ServiceError).details));
  stream.on('end', () => end('the server ended the connection'));
  stream.on('data', (bytes: Buffer) => {
    try {
      onMessage(decodeMessage(bytes));
    } catch (error) {
      end(`a message that cannot be read: ${error instanceof Error ? error.message : ''}`);
    }
  });

  const onMessage = ({ type, body }: Message): void => {
    const { requestId } = body;
    const confirm = (answer: string): void => {
      stream.write(
        encodeMessage({ type: answer, body: { requestId, resultCode: 200, success: true } }),
      );
    };
    switch (type) {
      case 'NotifySubscriberRequest':
        options.changed(changedIn(body));
        confirm('NotifySubscriberResponse');
        break;
      case 'ClientDetectionRequest':
        confirm('ClientDetectionResponse');
        break;
      case 'ConnectResetRequest': {
        confirm('ConnectResetResponse');
        const { serverIp, serverPort } = body;
        const named = typeof serverIp === 'string' && serverIp !== '';
        end('the server asked for it', named ? `${serverIp}:${String(serverPort)}` : undefined);
        break;
      }
      // `SetupAckRequest` needs no answer. Messages of later versions are ignored.
    }
  };

  const keepAlive = (): void => {
    beat = options.clock.after(beatMs, () => {
      request('HealthCheckRequest', {}).then(keepAlive, (error: unknown) =>
        end(error instanceof Error ? error.message : 'the health check failed'),
      );
    });
  };

  options.signal.addEventListener('abort', stop, { once: true });
  try {
    options.signal.throwIfAborted();
    await request('ServerCheckRequest', {});
    const setup = { clientVersion, tenant: '', labels: { source: 'sdk', module: 'naming' } };
    stream.write(encodeMessage({ type: 'ConnectionSetupRequest', body: setup }));
    await untilRegistered(request, options);
  } catch (error) {
    end('it was never set up');
    throw error;
  }
  keepAlive();
  return { request, ended: ended.promise, close: (reason) => end(reason) };
}

const clientVersion = `${clientName}:v1`;

/** Waits until the server knows the connection. */
async function untilRegistered(
  request: PushConnection['request'],
  { clock, timeoutMs }: ConnectionOptions,
): Promise<void> {
  const untilMs = clock.monotonicMs() + timeoutMs;
  for (;;) {
    try {
      await request('HealthCheckRequest', {});
      return;
    } catch (error) {
      const early = error instanceof RefusedError && error.code === unregistered;
      if (!early || clock.monotonicMs() >= untilMs) throw error;
    }
    await sleep(clock, setupRetryMs);
  }
}

/** Returns the service of a push. Its instances are ignored, because a push lacks disabled ones. */
function changedIn({ serviceInfo }: Json): Omit<ServiceLocation, 'project'> {
  const { name, groupName } = (serviceInfo ?? {}) as Json;
  if (typeof name !== 'string' || typeof groupName !== 'string') {
    throw new Error('a push that names no service');
  }
  // Some versions include the group in the name.
  return { name: name.split('@@').at(-1) ?? name, group: groupName };
}
