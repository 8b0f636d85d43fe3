// The keys of the schema as a list: path, flag, environment variable, kind, default.

import * as z from 'zod';
import { flagsByKey } from '../../proto/flags.ts';
import type { MessageKey } from '../../proto/text/translate.ts';
import { configSchema, keyFacts, type RemoteAccess } from './schema.ts';

/** How a value is written in a flag or a variable. */
export type KeyKind =
  | 'text'
  | 'number'
  | 'boolean'
  | /** Comma separated. */ 'list'
  | /** Only in YAML. */ 'structure';

export interface ConfigKey {
  /** `gossip.bind`: as in YAML. */
  readonly path: string;
  readonly schema: z.ZodType;
  readonly kind: KeyKind;
  /** Without dashes, or `undefined` if the key has no flag. */
  readonly flag: string | undefined;
  /** All its flags, the preferred one first. */
  readonly flags: readonly string[];
  /** `undefined` for a structure, which needs YAML. */
  readonly variable: string | undefined;
  readonly secret: boolean;
  readonly remote: RemoteAccess;
  /** As people would write it; `undefined` if there is none, or if it depends on the machine. */
  readonly defaultValue: unknown;
  /** The allowed words, if there are only a few. */
  readonly words: readonly string[];
}

/** Every key, in the schema's order. */
export const configKeys: readonly ConfigKey[] = [...walkKeys(configSchema, [])];

/** The groups (`registry`, `registry.tls`), which contain keys instead of a value. */
export const configGroups: ReadonlySet<string> = new Set(
  configKeys.flatMap(({ path }) => {
    const names = path.split('.');
    return names.slice(1).map((_, index) => names.slice(0, index + 1).join('.'));
  }),
);

const byPath = new Map(configKeys.map((key) => [key.path, key]));

/** Returns the key of this path, if there is one. */
export function findKey(path: string): ConfigKey | undefined {
  return byPath.get(path);
}

/** Returns the message that says what a key is for. */
export function aboutKey(path: string): MessageKey {
  return `config.about.${path}` as MessageKey;
}

function* walkKeys(group: z.ZodObject, names: readonly string[]): Generator<ConfigKey> {
  for (const [name, schema] of Object.entries(group.shape) as [string, z.ZodType][]) {
    const path = [...names, name];
    const facts = keyFacts.get(schema);
    if (facts === undefined) {
      if (!(schema instanceof z.ZodObject)) throw new Error(`${path.join('.')} has no facts`);
      yield* walkKeys(schema, path);
      continue;
    }
    const { inner, defaultValue } = unwrap(schema);
    const kind = kindOf(inner);
    const upper = (text: string): string => text.replaceAll('-', '_').toUpperCase();
    const flags = flagsByKey[path.join('.')]?.names ?? [];
    const written = flags[0] ?? path.join('-').replaceAll(/[A-Z](?![A-Z])/g, '-$&');
    yield {
      path: path.join('.'),
      schema,
      kind,
      flag: flags[0],
      flags: flags.toReversed(),
      variable: kind === 'structure' ? undefined : `SYNCER_${upper(written)}`,
      secret: facts.secret ?? false,
      remote: facts.remote,
      defaultValue,
      words: inner instanceof z.ZodEnum ? inner.options.map(String) : [],
    };
  }
}

/** Returns the schema without its optional wrappers. */
export function bareSchema(schema: z.ZodType): z.ZodType {
  return unwrap(schema).inner;
}

/** Removes the wrappers that make a schema optional. */
function unwrap(schema: z.ZodType): { readonly inner: z.ZodType; readonly defaultValue: unknown } {
  if (schema instanceof z.ZodPrefault) {
    return { inner: schema.unwrap() as z.ZodType, defaultValue: schema.def.defaultValue };
  }
  if (schema instanceof z.ZodExactOptional) {
    return { inner: schema.unwrap() as z.ZodType, defaultValue: undefined };
  }
  return { inner: schema, defaultValue: undefined };
}

function kindOf(schema: z.ZodType): KeyKind {
  if (schema instanceof z.ZodNumber) return 'number';
  if (schema instanceof z.ZodBoolean) return 'boolean';
  if (schema instanceof z.ZodRecord) return 'structure';
  if (!(schema instanceof z.ZodArray)) return 'text';
  return schema.element instanceof z.ZodObject ? 'structure' : 'list';
}
