// Reads one kubeconfig file, with the schema of client-go and the YAML that it accepts.

import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { LineCounter, visit, type Document } from 'yaml';
import { parseLimited } from '../../../../proto/text/yaml-limits.ts';
import * as z from 'zod';
import { decodeText } from '../../../../proto/text/decode-text.ts';
import { errorMessage } from '../../../../proto/error-message.ts';
import { yamlCause } from '../../../support/yaml-cause.ts';

/** YAML reads `name: 2024` and `value: true` as other types. */
const word = z.union([z.string(), z.number(), z.boolean()], 'expected a text').transform(String);
const text = word.optional();
/** An entry that is not used may be incomplete. */
const name = word.default('');
/** kubectl reads YAML 1.1, which has more words for true and false. */
const flag = z.union([z.boolean(), z.stringbool()], 'expected true or false').optional();
const list = <Item extends z.ZodType>(item: Item) => z.array(item).default([]);
/** Go reads an item without a value as an empty one. */
const words = list(word.prefault(''));
const entries = <Shape extends z.ZodRawShape>(shape: Shape) =>
  list(z.preprocess((item) => item ?? {}, z.object({ name, ...shape })));

const clusterShape = z.object({
  server: name,
  'certificate-authority': text,
  'certificate-authority-data': text,
  'insecure-skip-tls-verify': flag,
  'tls-server-name': text,
  'proxy-url': text,
  'disable-compression': flag,
  extensions: entries({ extension: z.unknown().optional() }),
});
const execShape = z.object({
  apiVersion: name,
  command: name,
  args: words,
  env: entries({ value: name }),
  installHint: text,
  provideClusterInfo: flag,
  interactiveMode: text,
});
const userShape = z.object({
  token: text,
  tokenFile: text,
  username: text,
  password: text,
  'client-certificate': text,
  'client-certificate-data': text,
  'client-key': text,
  'client-key-data': text,
  as: text,
  'as-uid': text,
  'as-groups': words,
  'as-user-extra': z.record(z.string(), words).default({}),
  'auth-provider': z.object({ name, config: z.record(z.string(), text).default({}) }).optional(),
  exec: execShape.optional(),
});
const contextShape = z.object({ cluster: name, user: name, namespace: text });
const fileShape = z.object({
  'current-context': text,
  clusters: entries({ cluster: clusterShape.prefault({}) }),
  users: entries({ user: userShape.prefault({}) }),
  contexts: entries({ context: contextShape.prefault({}) }),
});

export type Cluster = z.output<typeof clusterShape>;
export type User = z.output<typeof userShape>;
/** `file` is an absolute path. */
export type KubeconfigFile = z.output<typeof fileShape> & { readonly file: string };

export const emptyUser: User = { 'as-groups': [], 'as-user-extra': {} };

/** Throws an error that says what is wrong with the file. */
export function readKubeconfigFile(file: string): KubeconfigFile {
  let content: unknown;
  try {
    content = valuesIn(decodeText(readFileSync(file), file)) ?? {};
  } catch (error) {
    const reason = errorMessage(error);
    throw new Error(`the kubeconfig ${file} cannot be read: ${reason}`, { cause: error });
  }
  const checked = fileShape.safeParse(content);
  if (checked.success) return { ...checked.data, file: resolve(file) };
  const [issue] = checked.error.issues;
  const path = issue?.path.join('.') ?? '';
  throw new Error(`${file} is no kubeconfig: ${path === '' ? '' : `${path}: `}${issue?.message}`);
}

/** Returns the content of YAML or JSON without its empty values. Errors do not quote it. */
export function valuesIn(source: string): unknown {
  const document = firstDocument(source);
  visit(document, {
    Scalar(_key, node) {
      // Python writes bytes as `!!binary`, and a token such as 12e4567 is too large for a number.
      if (Buffer.isBuffer(node.value)) node.value = node.value.toString();
      else if (node.value === Infinity) node.value = node.source;
    },
  });
  try {
    return withoutEmpty(document.toJS({ maxAliasCount: 10_000 }));
  } catch (error) {
    // oxlint-disable-next-line preserve-caught-error -- it quotes the file
    throw new Error(yamlCause(error));
  }
}

/**
 * As in kubectl, further documents are ignored, and the last of two equal keys counts. Throws with
 * the line and the cause of a syntax error, but without quoting the line, which may hold a token.
 */
export function firstDocument(source: string): Document {
  const lines = new LineCounter();
  const document = parseLimited(source, {
    lineCounter: lines,
    prettyErrors: false,
    merge: true,
    uniqueKeys: false,
  });
  const syntaxError = document.errors.find(({ code }) => code !== 'MULTIPLE_DOCS');
  if (syntaxError === undefined) return document;
  // An open quote is only noticed at the end of the file.
  const start = syntaxError.message.includes('quote') ? openQuoteAt(source) : undefined;
  throw new Error(
    `line ${start ?? lines.linePos(syntaxError.pos[0]).line}: ${yamlCause(syntaxError)}`,
  );
}

function openQuoteAt(source: string): number | undefined {
  const at = source.split('\n').findIndex((line) => /: +(?:"[^"]*|'[^']*)$/.test(line));
  return at === -1 ? undefined : at + 1;
}

/** For kubectl, a key with an empty value is the same as none. Helpers get an extension as it is. */
function withoutEmpty(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutEmpty);
  if (typeof value !== 'object' || value === null) return value ?? undefined;
  const given = Object.entries(value).filter(([, inner]) => inner !== null && inner !== '');
  return Object.fromEntries(
    given.map(([key, inner]) => [key, key === 'extension' ? inner : withoutEmpty(inner)]),
  );
}
