// Reads kubeconfig files like kubectl: several files together, contexts, and paths relative to a
// file.

import { homedir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { readFileSync } from 'node:fs';
import { LineCounter, parseDocument } from 'yaml';
import * as z from 'zod';
import { errorMessage } from '../../../../proto/error-message.ts';
import { decodeText } from '../../../../proto/decode-text.ts';
import { nearest } from '../../../support/nearest.ts';
import { yamlCause } from '../../../support/yaml-cause.ts';

/** YAML reads `name: 2024` and `value: true` as other types. */
const word = z.union([z.string(), z.number(), z.boolean()], 'expected a text').transform(String);
const text = word.optional();
/** An entry that is not used may be incomplete. */
const name = word.default('');
/** kubectl reads YAML 1.1, which has more words for true and false. */
const flag = z.union([z.boolean(), z.stringbool()], 'expected true or false').optional();
const list = <Item extends z.ZodType>(item: Item) => z.array(item).default([]);

const clusterShape = z.object({
  server: name,
  'certificate-authority': text,
  'certificate-authority-data': text,
  'insecure-skip-tls-verify': flag,
  'tls-server-name': text,
  'proxy-url': text,
});
const execShape = z.object({
  apiVersion: name,
  command: name,
  args: list(word),
  env: list(z.object({ name, value: name })),
  installHint: text,
  provideClusterInfo: flag,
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
  'auth-provider': z.object({ name }).optional(),
  exec: execShape.optional(),
});
const contextShape = z.object({ cluster: name, user: text, namespace: text });
const fileShape = z.object({
  'current-context': text,
  clusters: list(z.object({ name, cluster: clusterShape.prefault({}) })),
  users: list(z.object({ name, user: userShape.optional() })),
  contexts: list(z.object({ name, context: contextShape.prefault({}) })),
});

type ExecHelper = z.output<typeof execShape>;

/** How to connect to a cluster. All paths are absolute. */
export interface KubeContext {
  /** For people: the file and the context. */
  readonly source: string;
  readonly server: string;
  readonly namespace: string | undefined;
  readonly ca: Material | undefined;
  readonly insecure: boolean;
  readonly serverName: string | undefined;
  readonly proxy: string | undefined;
  readonly cert: Material | undefined;
  readonly key: Material | undefined;
  readonly token: Material | undefined;
  readonly basic: string | undefined;
  readonly impersonate: string | undefined;
  /** The folder to which the path of the command is relative. */
  readonly exec: (ExecHelper & { readonly folder: string }) | undefined;
}

/** A string, or a file that contains it and may be renewed. */
export type Material = { readonly text: string } | { readonly file: string };

/** Returns the files that kubectl would read. */
export function defaultKubeconfigs(): readonly string[] {
  const named = (process.env.KUBECONFIG ?? '').split(delimiter).filter((file) => file !== '');
  return named.length > 0 ? named : [join(homedir(), '.kube', 'config')];
}

/**
 * Returns the context with this name, or the current one. Throws an error that says what is wrong
 * and how to correct it.
 */
export function readKubeconfig(files: readonly string[], wanted: string | undefined): KubeContext {
  const read = files.map(readOne);
  // If two entries have the same name, the first one counts, as in kubectl.
  const find = <Item extends { readonly name: string }>(
    name: string,
    items: readonly (Item & { readonly folder: string })[],
    what: string,
  ): Item & { readonly folder: string } => {
    const found = items.find((item) => item.name === name);
    if (found !== undefined) return found;
    const names = items.map((item) => item.name);
    const near = nearest(name, names);
    const hint =
      near === undefined ? `there are: ${names.join(', ') || 'none'}` : `the nearest is '${near}'`;
    throw new Error(`${files.join(', ')} has no ${what} '${name}'; ${hint}`);
  };
  const all = <Key extends 'clusters' | 'users' | 'contexts'>(key: Key) =>
    read.flatMap(({ content, folder }) =>
      (content[key] as readonly object[]).map((item) => ({ ...item, folder })),
    ) as unknown as readonly ((typeof read)[number]['content'][Key][number] & {
      readonly folder: string;
    })[];
  const current = read.map(({ content }) => content['current-context']).find((name) => name);
  const contexts = all('contexts');
  const name = wanted ?? current ?? (contexts.length === 1 ? contexts[0]?.name : undefined);
  if (name === undefined) {
    throw new Error(`${files.join(', ')} has no current context: name one as 'context'`);
  }
  const { context } = find(name, contexts, 'context');
  const { cluster, folder } = find(context.cluster, all('clusters'), 'cluster');
  const owner = context.user === undefined ? undefined : find(context.user, all('users'), 'user');
  const user = owner?.user ?? {};
  const beside = owner?.folder ?? folder;
  const provider = user['auth-provider'];
  if (provider !== undefined) {
    throw new Error(
      `user '${context.user}' logs in by auth-provider '${provider.name}', which Kubernetes has given up: ` +
        'use an exec helper or a token',
    );
  }
  return {
    source: `${files.join(', ')}, context ${name}`,
    server: serverOf(cluster.server, context.cluster),
    namespace: context.namespace,
    ca: material(cluster, 'certificate-authority', folder),
    insecure: cluster['insecure-skip-tls-verify'] ?? false,
    serverName: cluster['tls-server-name'],
    proxy: cluster['proxy-url'],
    cert: material(user, 'client-certificate', beside),
    key: material(user, 'client-key', beside),
    token: tokenOf(user, beside),
    basic:
      user.username === undefined
        ? undefined
        : Buffer.from(`${user.username}:${user.password ?? ''}`).toString('base64'),
    impersonate: user.as,
    exec: user.exec && { ...user.exec, folder: beside },
  };
}

/**
 * Returns the context with this server, so that we log in like kubectl. If there are several, the
 * wanted one has precedence, then the current one. Returns `undefined` if there is none.
 */
export function contextOf(
  server: string,
  files: readonly string[],
  wanted: string | undefined,
): KubeContext | undefined {
  const read = files.map((file) => readOne(file).content);
  const clusters = read.flatMap((content) => content.clusters);
  const isThere = (name: string): boolean => {
    const found = clusters.find((each) => each.name === name);
    return found?.cluster.server.replace(/\/+$/, '') === server;
  };
  // Other contexts may be useless by now, which does not matter here.
  const names = read
    .flatMap((content) => content.contexts)
    .flatMap(({ name, context }) => (isThere(context.cluster) ? [name] : []));
  const current = read.map((content) => content['current-context']).find(Boolean);
  const name = [wanted, current, names[0]].find(
    (each) => each !== undefined && names.includes(each),
  );
  return name === undefined ? undefined : readKubeconfig(files, name);
}

function readOne(file: string) {
  let content: unknown;
  try {
    content = withoutEmpty(parseYaml(decodeText(readFileSync(file), file))) ?? {};
  } catch (error) {
    const reason = errorMessage(error);
    throw new Error(`the kubeconfig ${file} cannot be read: ${reason}`, { cause: error });
  }
  const checked = fileShape.safeParse(content);
  if (checked.success) return { content: checked.data, folder: dirname(resolve(file)) };
  const [issue] = checked.error.issues;
  const path = issue?.path.join('.') ?? '';
  throw new Error(`${file} is no kubeconfig: ${path === '' ? '' : `${path}: `}${issue?.message}`);
}

/** Throws with the line and the cause of a syntax error, but without quoting the line, which may hold a token. */
function parseYaml(source: string): unknown {
  const lines = new LineCounter();
  const document = parseDocument(source, { lineCounter: lines, prettyErrors: false, merge: true });
  const [syntaxError] = document.errors;
  if (syntaxError !== undefined) {
    // An open quote is only noticed at the end of the file.
    const start = syntaxError.message.includes('quote') ? openQuoteAt(source) : undefined;
    throw new Error(
      `line ${start ?? lines.linePos(syntaxError.pos[0]).line}: ${yamlCause(syntaxError)}`,
    );
  }
  try {
    return document.toJS();
  } catch (error) {
    // eslint-disable-next-line preserve-caught-error -- it quotes the file
    throw new Error(yamlCause(error));
  }
}

function openQuoteAt(source: string): number | undefined {
  const at = source.split('\n').findIndex((line) => /: +(?:"[^"]*|'[^']*)$/.test(line));
  return at === -1 ? undefined : at + 1;
}

/** For kubectl, a key with an empty value is the same as none. */
function withoutEmpty(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutEmpty);
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).filter(([, inner]) => inner !== null && inner !== '');
  return Object.fromEntries(entries.map(([key, inner]) => [key, withoutEmpty(inner)]));
}

function serverOf(server: string, cluster: string): string {
  if (!URL.canParse(server) || !/^https?:/.test(server)) {
    throw new Error(
      `cluster '${cluster}': server '${server}' is no address like https://host:6443`,
    );
  }
  return server.replace(/\/+$/, '');
}

/** Inline data has precedence over a file, as in kubectl. */
function material<Name extends string>(
  from: Readonly<Partial<Record<Name | `${Name}-data`, unknown>>>,
  name: Name,
  folder: string,
): Material | undefined {
  const data = from[`${name}-data`];
  if (typeof data === 'string') {
    return { text: Buffer.from(data, 'base64').toString('utf8') };
  }
  const file = from[name];
  return typeof file === 'string' ? { file: resolve(folder, file) } : undefined;
}

function tokenOf(user: z.output<typeof userShape> | object, folder: string): Material | undefined {
  const { token, tokenFile } = user as z.output<typeof userShape>;
  if (tokenFile !== undefined) return { file: resolve(folder, tokenFile) };
  return token === undefined ? undefined : { text: token };
}
