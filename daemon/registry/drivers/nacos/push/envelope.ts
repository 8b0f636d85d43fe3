// Encodes the gRPC messages of Nacos: a type, headers, and the content as JSON
// (proto/syncer/nacos/v1/nacos.proto).

import { Buffer } from 'node:buffer';
import { Payload } from '../../../../../proto/gen/syncer/nacos/v1/nacos.ts';
import { objectOf, type Json } from '../../../http/json.ts';

/** A message in either direction. */
export interface Message {
  /** For example `SubscribeServiceRequest`. */
  readonly type: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body: Json;
}

export function encodeMessage({ type, headers = {}, body }: Message): Buffer {
  const value = Buffer.from(JSON.stringify(body));
  const payload = { metadata: { type, headers, clientIp: '' }, body: { typeUrl: '', value } };
  return Buffer.from(Payload.encode(payload).finish());
}

/** Returns the message. Throws an error if the bytes are invalid. */
export function decodeMessage(bytes: Buffer): Message {
  const { metadata, body } = Payload.decode(bytes);
  const value: unknown = JSON.parse(Buffer.from(body?.value ?? []).toString());
  return { type: metadata?.type ?? '', headers: {}, body: objectOf(value, 'message') };
}
