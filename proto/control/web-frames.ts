// The format of gRPC-Web, for answers of the control API over plain HTTP. Each frame has a type byte, a length of
// four bytes, and a message. The last frame contains the trailers with the result.

import type { ServiceError } from '@grpc/grpc-js';
import { SyncerError } from '../errors.ts';
import { Metadata, status } from './grpc-parts.ts';
import { largestAnswerBytes } from './transport.ts';

export const webContentType = 'application/grpc-web+proto';

const messageFlag = 0;
const trailersFlag = 0x80;
const headerBytes = 5;

export function messageFrame(message: Buffer): Buffer {
  return frame(messageFlag, message);
}

/** Returns the last frame of an answer, with the error if there was one. */
export function endFrame(failure?: ServiceError): Buffer {
  return trailersFrame({
    'grpc-status': failure?.code ?? status.OK,
    ...(failure && { 'grpc-message': encodeURIComponent(failure.details) }),
    ...failure?.metadata.toHttp2Headers(),
  });
}

/** Returns the last frame for the trailers of HTTP/2. */
export function trailersFrame(trailers: Readonly<Record<string, unknown>>): Buffer {
  const lines = Object.entries(trailers)
    .filter(([name]) => !name.startsWith(':'))
    .flatMap(([name, values]) => [values].flat().map((value) => `${name}: ${String(value)}\r\n`));
  return frame(trailersFlag, Buffer.from(lines.join('')));
}

/** Returns the first message of a request; `undefined`: there is none. */
export function firstMessage(body: Buffer): Buffer | undefined {
  if (body.length < headerBytes || body[0] !== messageFlag) return undefined;
  const end = headerBytes + body.readUInt32BE(1);
  return body.length === end ? body.subarray(headerBytes) : undefined;
}

/** Returns the messages of an answer. Throws the `ServiceError` of its end, or an error where it breaks off. */
export async function* readMessages(body: AsyncIterable<Uint8Array>): AsyncIterable<Buffer> {
  let rest = Buffer.alloc(0);
  let chunks: Uint8Array[] = [];
  /** Parts are only joined once there are enough bytes, because a large message may come in a thousand parts. */
  let needed = headerBytes;
  for await (const chunk of body) {
    chunks.push(chunk);
    if (chunks.reduce((sum, { length }) => sum + length, rest.length) < needed) continue;
    rest = Buffer.concat([rest, ...chunks]);
    chunks = [];
    while (rest.length >= headerBytes) {
      const end = headerBytes + rest.readUInt32BE(1);
      if (end > largestAnswerBytes)
        throw new SyncerError('request.too-large', { limit: largestAnswerBytes });
      needed = end;
      if (rest.length < end) break;
      const content = rest.subarray(headerBytes, end);
      if (rest[0] === messageFlag) yield content;
      else {
        const failure = readEnd(content.toString('utf8'));
        if (failure === undefined) return;
        throw failure;
      }
      rest = rest.subarray(end);
      needed = headerBytes;
    }
  }
  throw new Error('the answer broke off');
}

function readEnd(text: string): ServiceError | undefined {
  const metadata = new Metadata();
  let code = 0;
  let details = '';
  for (const line of text.split('\r\n')) {
    const at = line.indexOf(':');
    if (at < 0) continue;
    const name = line.slice(0, at).toLowerCase();
    const value = line.slice(at + 1).trim();
    if (name === 'grpc-status') code = Number(value);
    else if (name === 'grpc-message') details = decodeURIComponent(value);
    else metadata.set(name, name.endsWith('-bin') ? Buffer.from(value, 'base64') : value);
  }
  return code === 0 ? undefined : Object.assign(new Error(details), { code, details, metadata });
}

function frame(flag: number, content: Buffer): Buffer {
  const header = Buffer.alloc(headerBytes);
  header[0] = flag;
  header.writeUInt32BE(content.length, 1);
  return Buffer.concat([header, content]);
}
