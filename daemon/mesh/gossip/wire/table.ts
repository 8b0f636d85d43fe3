// One declarative table per message: encoder, decoder and type all derive from it.
//
//   export const ping = message(messageType.ping, {
//     seqNo: ['SeqNo', u32],
//     node: ['Node', text],
//     sourceAddr: ['SourceAddr', omitEmpty(bytes)],   // written only when given
//   });
//   type Ping = Shape<typeof ping>;      // { seqNo: number; node: string; sourceAddr?: Uint8Array }
//   ping.encode({ seqNo: 1, node: 'b' });           // with the type byte
//   ping.decode(datagram.subarray(1));              // without it; throws WireError
//
// Go's rules (serf.md §0, §3): keys are written sorted bytewise, unknown fields are skipped,
// a field that is absent or nil takes the zero value.

import { MsgpackReader, MsgpackWriter } from './msgpack.ts';
import { encodeText } from './text.ts';

/** How a kind of value is written and read, and what a missing one becomes. */
export interface Kind<T> {
  readonly zero: () => T;
  readonly write: (writer: MsgpackWriter, value: T) => void;
  /** Never called for a nil. */
  readonly read: (reader: MsgpackReader) => T;
}

/** A field that is omitted if it is empty (Go's `omitempty`). */
interface OmitEmpty<T> extends Kind<T | undefined> {
  readonly omitted: true;
}

/** Any kind, for the types of a table. */
interface AnyKind {
  readonly zero: () => unknown;
  readonly write: (writer: MsgpackWriter, value: never) => void;
  readonly read: (reader: MsgpackReader) => unknown;
}

type Field = readonly [goName: string, kind: AnyKind];
type Fields = Readonly<Record<string, Field>>;
type KindOf<F> = F extends readonly [string, infer K] ? K : never;
type ValueOf<F> =
  KindOf<F> extends { readonly read: (reader: MsgpackReader) => infer T } ? T : never;
type OmittedKeys<F> = {
  [K in keyof F]: KindOf<F[K]> extends { readonly omitted: true } ? K : never;
}[keyof F];

type ShapeOfFields<F> = {
  readonly [K in Exclude<keyof F, OmittedKeys<F>>]: ValueOf<F[K]>;
} & { readonly [K in OmittedKeys<F>]?: Exclude<ValueOf<F[K]>, undefined> };

/** The TypeScript type of a table's values. */
export type Shape<T extends { readonly zero: () => unknown }> = ReturnType<T['zero']>;

/** A msgpack map with Go's field names. It is a kind itself, so that tables can be nested. */
export interface Table<T> extends Kind<T> {
  readonly encodeBody: (value: T) => Uint8Array;
  /** Reads one map. As in Go, bytes after it are ignored. Throws `WireError`. */
  readonly decode: (bytes: Uint8Array) => T;
}

export interface Message<T> extends Table<T> {
  readonly type: number;
  /** Returns the type byte and the map. */
  readonly encode: (value: T) => Uint8Array;
}

/** The most fields of a received map, including unknown ones. */
const maxFields = 64;
/** The longest field name that is read. */
const maxFieldName = 255;

/** Derives encoder and decoder from `property: [Go name, kind]`. */
export function table<const F extends Fields>(fields: F): Table<ShapeOfFields<F>> {
  type T = ShapeOfFields<F>;
  const columns = Object.entries(fields as unknown as Record<string, [string, Kind<unknown>]>)
    .map(([property, [goName, kind]]) => ({
      property,
      goName,
      key: encodeText(goName),
      kind,
      omitted: 'omitted' in kind,
    }))
    .sort((left, right) => Buffer.compare(left.key, right.key));
  const omitsSome = columns.some(({ omitted }) => omitted);
  const byGoName = new Map(columns.map((column) => [column.goName, column]));

  const write = (writer: MsgpackWriter, value: T): void => {
    const record = value as Readonly<Record<string, unknown>>;
    // Most tables omit nothing, and so need no filtered list.
    const present = omitsSome
      ? columns.filter(({ omitted, property }) => !omitted || !isEmpty(record[property]))
      : columns;
    writer.mapHeader(present.length);
    for (const { key, kind, property } of present) {
      writer.bytes(key);
      kind.write(writer, record[property]);
    }
  };

  const zero = (): T => {
    const value: Record<string, unknown> = {};
    for (const { property, kind, omitted } of columns) if (!omitted) value[property] = kind.zero();
    return value as T;
  };

  const read = (reader: MsgpackReader): T => {
    const value = zero() as Record<string, unknown>;
    for (let left = reader.mapHeader(maxFields); left > 0; left -= 1) {
      const column = byGoName.get(reader.text(maxFieldName));
      if (column === undefined) reader.skip();
      else if (!reader.takeNil()) value[column.property] = column.kind.read(reader);
    }
    return value as T;
  };

  return {
    zero,
    write,
    read,
    encodeBody(value) {
      const writer = new MsgpackWriter();
      write(writer, value);
      return writer.finish();
    },
    decode: (bytes) => read(new MsgpackReader(bytes)),
  };
}

/** Returns a table that is a message: `encode` begins with `type`. */
export function message<const F extends Fields>(
  type: number,
  fields: F,
): Message<ShapeOfFields<F>> {
  const body = table(fields);
  return {
    ...body,
    type,
    encode(value) {
      const writer = new MsgpackWriter();
      writer.byte(type);
      body.write(writer, value);
      return writer.finish();
    },
  };
}

function isEmpty(value: unknown): boolean {
  return (
    value === undefined ||
    value === 0 ||
    value === '' ||
    value === false ||
    (value instanceof Uint8Array && value.length === 0)
  );
}

function integer(min: number, max: number): Kind<number> {
  return {
    zero: () => 0,
    write: (writer, value) => {
      if (value < min || value > max) throw new RangeError(`${value} is not in ${min}..${max}`);
      writer.int(value);
    },
    read: (reader) => reader.int(min, max),
  };
}

/** Go's `uint8`. */
export const u8 = integer(0, 0xff);
/** Go's `uint16`. */
export const u16 = integer(0, 0xffff);
/** Go's `uint32`. */
export const u32 = integer(0, 0xffff_ffff);
/** Go's `uint64`, up to 2^53 - 1. Larger ones cause a `WireError`. */
export const u64 = integer(0, Number.MAX_SAFE_INTEGER);
/** Go's `int` and `int64` within ±(2^53 - 1). Larger ones cause a `WireError`. */
export const i64 = integer(-Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER);
/** A non-negative Go `int` with 32 bits, for counts. */
export const count = integer(0, 0x7fff_ffff);

/** Go's `uint64`. Larger ones than 2^53 - 1 are read as 2^53 - 1. */
export const u64Saturated: Kind<number> = { ...u64, read: (reader) => reader.saturatedUint() };

export const bool: Kind<boolean> = {
  zero: () => false,
  write: (writer, value) => writer.bool(value),
  read: (reader) => reader.bool(),
};

export const f64: Kind<number> = {
  zero: () => 0,
  write: (writer, value) => writer.float64(value),
  read: (reader) => reader.float(),
};

export function textUpTo(maxLength: number): Kind<string> {
  return {
    zero: () => '',
    write: (writer, value) => writer.text(value),
    read: (reader) => reader.text(maxLength),
  };
}

/** Text within 64 KiB, the limit of a datagram. */
export const text = textUpTo(0xffff);

/** Shared by all missing values, because an empty array cannot be changed. */
const noBytes = new Uint8Array(0);

/** Bytes of at most `maxLength`. Reading returns a view of the input. */
export function bytesUpTo(maxLength: number): Kind<Uint8Array> {
  return {
    zero: () => noBytes,
    write: (writer, value) => writer.bytes(value),
    read: (reader) => reader.bytes(maxLength),
  };
}

export const bytes = bytesUpTo(0xffff);

/** Makes a kind optional: nil in the message, `undefined` here (Go's nil slice or pointer). */
export function nullable<T>(kind: Kind<T>): Kind<T | undefined> {
  return {
    zero: () => undefined,
    write: (writer, value) => (value === undefined ? writer.nil() : kind.write(writer, value)),
    read: (reader) => (reader.takeNil() ? undefined : kind.read(reader)),
  };
}

/** A field that is not written if missing, zero or empty, and then absent when read. */
export function omitEmpty<T>(kind: Kind<T>): OmitEmpty<T> {
  return { ...nullable(kind), omitted: true };
}

/** A slice of at most `maxCount` elements. Nil is read as empty. */
export function list<T>(kind: Kind<T>, maxCount: number): Kind<readonly T[]> {
  return {
    zero: () => [],
    write(writer, values) {
      writer.arrayHeader(values.length);
      for (const value of values) kind.write(writer, value);
    },
    read(reader) {
      const values: T[] = [];
      for (let left = reader.arrayHeader(maxCount); left > 0; left -= 1) {
        values.push(kind.read(reader));
      }
      return values;
    },
  };
}

/** A Go map with string keys and at most `maxCount` entries, written in bytewise order. */
export function mapOf<T>(kind: Kind<T>, maxCount: number): Kind<ReadonlyMap<string, T>> {
  return {
    zero: () => new Map(),
    write(writer, values) {
      writer.mapHeader(values.size);
      const entries = [...values].map(([key, value]) => [encodeText(key), value] as const);
      entries.sort(([left], [right]) => Buffer.compare(left, right));
      for (const [key, value] of entries) {
        writer.bytes(key);
        kind.write(writer, value);
      }
    },
    read(reader) {
      const values = new Map<string, T>();
      for (let left = reader.mapHeader(maxCount); left > 0; left -= 1) {
        const key = reader.text(0xffff);
        values.set(key, reader.takeNil() ? kind.zero() : kind.read(reader));
      }
      return values;
    },
  };
}

/** Returns the bytes of a value outside of any table. */
export function encodeValue<T>(kind: Kind<T>, value: T): Uint8Array {
  const writer = new MsgpackWriter();
  kind.write(writer, value);
  return writer.finish();
}

/**
 * Reads a value outside of any table, and returns where it ends. Throws `IncompleteError` if more
 * bytes are needed, and `WireError` if the bytes are no such value.
 */
export function decodeValue<T>(
  kind: Kind<T>,
  input: Uint8Array,
  offset = 0,
): { readonly value: T; readonly end: number } {
  const reader = new MsgpackReader(input, offset);
  const value = reader.takeNil() ? kind.zero() : kind.read(reader);
  return { value, end: reader.offset };
}
