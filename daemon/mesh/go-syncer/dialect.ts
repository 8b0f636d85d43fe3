// What differs between Go syncers: the version decides the layout of field 9, and the plugin decides its content.

import { Expansion, type SyncData } from '../../../proto/gen/syncer/go/v1/sync.ts';

export type Dialect = '1.3' | '1.4';
export type Plugin = 'servicecenter' | 'eureka';

/** The form in which a Go syncer reads an answer. */
export interface Format {
  readonly dialect: Dialect;
  readonly plugin: Plugin;
}

/** The native object of a service or an instance, and the schemas of a service. */
export interface Natives {
  readonly object: Buffer | undefined;
  readonly schemas: readonly Buffer[];
}

const objectKind = 'datasource';
const schemaKind = 'schema';
/** How the first `Expansion` of an instance begins: its kind, and the tag of its content. */
const expansionStart = Buffer.from(`\x0a\x0a${objectKind}\x12`);

/** Returns the format of an answer. `undefined` if it is empty, and so shows none. */
export function formatOf({ instances }: Pick<SyncData, 'instances'>): Format | undefined {
  const fields = instances.flatMap(({ expansions }) => expansions[0] ?? []);
  if (fields.length === 0) return undefined;
  const isWrapped = fields.every((field) =>
    expansionStart.equals(field.subarray(0, expansionStart.length)),
  );
  return {
    dialect: isWrapped ? '1.4' : '1.3',
    plugin: instances[0]?.pluginName === 'eureka' ? 'eureka' : 'servicecenter',
  };
}

/** Each release was built with one version of grpc-go. `undefined` for any other caller. */
export function dialectOfAgent(userAgent: string): Dialect | undefined {
  const minor = /\bgrpc-go\/1\.(\d+)\./.exec(userAgent)?.[1];
  return minor === '7' ? '1.3' : minor === '19' ? '1.4' : undefined;
}

/** Reads field 9. Throws if it is not in this dialect. */
export function unwrap(fields: readonly Buffer[], dialect: Dialect): Natives {
  if (dialect === '1.3') return { object: fields.at(-1), schemas: [] };
  const all = fields.map((field) => Expansion.decode(field));
  return {
    object: all.find(({ kind }) => kind === objectKind)?.content,
    schemas: all.filter(({ kind }) => kind === schemaKind).map(({ content }) => content),
  };
}

/** Returns field 9. Version 1.3 has no schemas. */
export function wrap(
  object: Uint8Array,
  schemas: readonly Uint8Array[],
  dialect: Dialect,
): Buffer[] {
  if (dialect === '1.3') return [Buffer.from(object)];
  const expansion = (kind: string, content: Uint8Array): Buffer =>
    Buffer.from(Expansion.encode({ kind, content: Buffer.from(content) }).finish());
  return [expansion(objectKind, object), ...schemas.map((schema) => expansion(schemaKind, schema))];
}
