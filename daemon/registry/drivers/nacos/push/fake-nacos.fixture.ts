// The gRPC side of a Nacos server that answers correctly, not at all, or with garbage.

import type { Buffer } from 'node:buffer';
import {
  Server,
  ServerCredentials,
  type ServerDuplexStream,
  type ServiceDefinition,
  type sendUnaryData,
  type ServerUnaryCall,
} from '@grpc/grpc-js';
import { decodeMessage, encodeMessage, type Message } from './envelope.ts';

const asIs = (bytes: Buffer): Buffer => bytes;
const method = (path: string, streams: boolean) => ({
  path,
  requestStream: streams,
  responseStream: streams,
  requestSerialize: asIs,
  requestDeserialize: asIs,
  responseSerialize: asIs,
  responseDeserialize: asIs,
});
const unary = { request: method('/Request/request', false) } satisfies ServiceDefinition;
const streams = {
  requestBiStream: method('/BiRequestStream/requestBiStream', true),
} satisfies ServiceDefinition;

export interface FakeNacos {
  readonly port: number;
  /** All requests, in order. */
  readonly requests: readonly Message[];
  /** Messages on the streams: connection setups, and answers to pushes. */
  readonly streamed: readonly Message[];
  /** Sends a message on every open stream. A `Buffer` is sent unchanged. */
  send(message: Message | Buffer): void;
  close(): void;
}

/**
 * Starts the server. `answer` returns the answer to a request, or `undefined` to never answer it.
 */
export async function startFakeNacos(
  answer: (request: Message) => Message | Buffer | undefined = good,
  port = 0,
): Promise<FakeNacos> {
  const server = new Server();
  const requests: Message[] = [];
  const streamed: Message[] = [];
  const open = new Set<ServerDuplexStream<Buffer, Buffer>>();
  server.addService(unary, {
    request(call: ServerUnaryCall<Buffer, Buffer>, reply: sendUnaryData<Buffer>) {
      const message = decodeMessage(call.request);
      requests.push(message);
      const response = answer(message);
      if (response !== undefined) reply(null, bytesOf(response));
    },
  });
  server.addService(streams, {
    requestBiStream(stream: ServerDuplexStream<Buffer, Buffer>) {
      open.add(stream);
      stream.on('data', (bytes: Buffer) => streamed.push(decodeMessage(bytes)));
      stream.on('error', () => open.delete(stream));
      stream.on('close', () => open.delete(stream));
    },
  });
  const bound = await new Promise<number>((resolve, reject) => {
    server.bindAsync(`127.0.0.1:${port}`, ServerCredentials.createInsecure(), (error, given) => {
      if (error === null) resolve(given);
      else reject(error);
    });
  });
  return {
    port: bound,
    requests,
    streamed,
    send(message) {
      for (const stream of open) stream.write(bytesOf(message));
    },
    close: () => server.forceShutdown(),
  };
}

/** Answers every request successfully. */
export function good({ type }: Message): Message {
  return { type: type.replace(/Request$/, 'Response'), body: { resultCode: 200 } };
}

/** Returns a push for a changed service in the default group. */
export function pushOf(name: string, hosts: readonly unknown[] = []): Message {
  const serviceInfo = { name, groupName: 'DEFAULT_GROUP', hosts };
  return { type: 'NotifySubscriberRequest', body: { requestId: '7', serviceInfo } };
}

function bytesOf(message: Message | Buffer): Buffer {
  return 'type' in message ? encodeMessage(message) : message;
}
