// Reads the few fields that we need from etcd's protobuf messages, which saves generating code for all of them.

import { BinaryReader, WireType } from '@bufbuild/protobuf/wire';

export interface Fields {
  /** Empty if the field is missing. */
  bytes(field: number): Buffer;
  text(field: number): string;
  /** 0 if the field is missing. */
  number(field: number): bigint;
  has(field: number): boolean;
}

/** Throws if the bytes are no message. The fields share the memory of `message`. */
export function decodeFields(message: Buffer): Fields {
  const reader = new BinaryReader(message);
  const blocks = new Map<number, Uint8Array>();
  const numbers = new Map<number, bigint>();
  while (reader.pos < reader.len) {
    const [field, type] = reader.tag();
    if (type === WireType.LengthDelimited) blocks.set(field, reader.bytes());
    else if (type === WireType.Varint) numbers.set(field, BigInt(reader.uint64()));
    else reader.skip(type, field);
  }
  const bytes = (field: number): Buffer => {
    const block = blocks.get(field) ?? new Uint8Array();
    return Buffer.from(block.buffer, block.byteOffset, block.length);
  };
  return {
    bytes,
    text: (field) => bytes(field).toString(),
    number: (field) => numbers.get(field) ?? 0n,
    has: (field) => blocks.has(field),
  };
}
