// Works out what people mean by what they type. Every layer provides texts, and the schema says
// which of them are numbers, words, lists or addresses. The schema then rejects what is still wrong.

import { isIPv6 } from 'node:net';
import * as z from 'zod';
// `z.core` would put all languages of zod into the bundle.
import { $ZodCheckMaxLength } from 'zod/v4/core';
import { needsNotice, parseQuantity } from '../../proto/text/quantity.ts';
import {
  expandedPath,
  withoutBrackets,
  withoutOuterBlanks,
  withoutQuotes,
  withoutStrayQuote,
  withPlainScheme,
  withPlainSigns,
  wordsOf,
} from '../../proto/text/typed-text.ts';
import { bareSchema } from './keys.ts';
import { callers } from './rule-schema.ts';
import { textForms, type TextForm } from './values.ts';

/** The variables that a path may begin with, and the function to call for every correction. */
export interface Reader {
  readonly variables: Readonly<Record<string, string | undefined>>;
  readonly changed: (typed: string, meant: string) => void;
}

/**
 * Converts `typed` to the kind of the schema, or returns it unchanged if that is impossible. `name` is that of its
 * key.
 */
export function asMeant(schema: z.ZodType, typed: unknown, reader: Reader, name = ''): unknown {
  const bare = bareSchema(schema);
  if (bare === callers) {
    // Sites need a list: a misspelt `true` must not pass as the name of one.
    return asMeant(callers.options[Array.isArray(typed) ? 1 : 0], typed, reader);
  }
  if (bare instanceof z.ZodArray) {
    const element = bare.element as z.ZodType;
    const list = typeof typed === 'string' ? listOf(typed, element, reader) : typed;
    if (!Array.isArray(list)) return list;
    // One entry too many is enough for the schema to refuse it.
    return list.slice(0, maxEntriesOf(bare) + 1).map((item) => asMeant(element, item, reader));
  }
  if (bare instanceof z.ZodObject) {
    if (typeof typed !== 'object' || typed === null || Array.isArray(typed)) return typed;
    const shape = bare.shape as Readonly<Record<string, z.ZodType>>;
    return Object.fromEntries(
      Object.entries(typed).map(([key, value]: [string, unknown]) => {
        const inner = Object.hasOwn(shape, key) ? shape[key] : undefined;
        return [key, inner === undefined ? value : asMeant(inner, value, reader, key)];
      }),
    );
  }
  if (typeof typed !== 'string') return typed;
  if (bare instanceof z.ZodNumber) return numberOf(typed, name, reader);
  if (bare instanceof z.ZodBoolean) return booleanOf(typed);
  if (bare instanceof z.ZodEnum) return wordOf(typed, bare.options.map(String));
  if (bare instanceof z.ZodRecord || bare instanceof z.ZodUnknown) return typed;
  return textOf(typed, textForms.get(bare) ?? { kind: 'name' }, reader);
}

function maxEntriesOf(list: z.ZodArray): number {
  const limit = list.def.checks?.find((check) => check instanceof $ZodCheckMaxLength);
  return limit?._zod.def.maximum ?? Infinity;
}

/** Lists may be written with commas, even in YAML. */
function listOf(typed: string, element: z.ZodType, reader: Reader): unknown {
  const bare = bareSchema(element);
  if (bare instanceof z.ZodObject) return typed;
  // Names may contain spaces.
  if (!textForms.has(bare)) {
    const names = withoutBrackets(typed.trim()).split(/[,，]/);
    return names.filter((name) => name.trim() !== '');
  }
  const words = wordsOf(typed);
  // Ignored spaces and quotes are reported, but not the usual spaces after commas.
  const plain = typed.split(',').map((word) => word.trim());
  const isPlain = words.join() === plain.filter((word) => word !== '').join();
  if (!isPlain) reader.changed(typed, words.join(', '));
  return words;
}

function numberOf(typed: string, name: string, { changed }: Reader): unknown {
  const number = parseQuantity(typed, name);
  if (number === undefined) return typed;
  if (needsNotice(typed)) changed(typed, String(number));
  return number;
}

const booleans: ReadonlyMap<string, boolean> = new Map([
  ...'true t yes y on 1 enable enabled 是 开'.split(' ').map((word) => [word, true] as const),
  ...'false f no n off 0 disable disabled 否 关'.split(' ').map((word) => [word, false] as const),
]);

function booleanOf(typed: string): unknown {
  return booleans.get(withoutQuotes(withPlainSigns(typed)).toLowerCase()) ?? typed;
}

function wordOf(typed: string, words: readonly string[]): string {
  const plain = withoutQuotes(withPlainSigns(typed)).toLowerCase().replace('_', '-');
  return (
    words.find((word) => word.toLowerCase() === plain) ??
    // `zh`
    words.find((word) => word.toLowerCase().startsWith(`${plain}-`)) ??
    // `warning`, `information`
    words.find((word) => word.length > 3 && plain.startsWith(word.toLowerCase())) ??
    typed
  );
}

function textOf(typed: string, form: TextForm, { variables, changed }: Reader): string {
  const bare = withoutOuterBlanks(typed);
  const meant = formed(withoutStrayQuote(withoutQuotes(bare)), form, variables);
  if (meant !== bare) changed(bare, meant);
  return meant;
}

function formed(text: string, form: TextForm, variables: Reader['variables']): string {
  switch (form.kind) {
    case 'name':
      return text;
    case 'sign':
      return withPlainSigns(text);
    case 'path':
      return expandedPath(text, variables);
    case 'url':
      return withPlainScheme(withPlainSigns(text));
    case 'place':
      return addressOf(withPlainSigns(text).replaceAll(/\s*:\s*/g, ':'), form);
  }
}

/** Returns `host:port` for `tcp://host:port/` or only a host, and for `*:port` or `:port` where we listen. */
function addressOf(text: string, { port, listens }: Extract<TextForm, { kind: 'place' }>): string {
  let address = text.replace(/^[a-z]+:\/\//i, '').replace(/\/+$/, '');
  if (listens) {
    if (/^\d{2,5}$/.test(address)) address = `:${address}`;
    address = address.replace(/^\*?(?=:\d+$)/, '0.0.0.0').replace(/^\*$/, '0.0.0.0');
  }
  // Nobody can tell whether `::1:30190` ends with a port, so it needs brackets.
  if (isIPv6(address) && !/:\d{5}$/.test(address)) address = `[${address}]`;
  if (port === undefined) return address;
  const isHostAlone = /^[^\s:/@[\]]+$/.test(address) || /^\[[^\]]+\]$/.test(address);
  return isHostAlone ? `${address}:${port}` : address;
}
