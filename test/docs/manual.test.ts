// The manual as a reader uses it: links that lead somewhere, commands that the program takes, and
// settings that it accepts.

import { existsSync, globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { application } from '../../build/package/headless/image.ts';
import { loadCommands } from '../../daemon/cli/commands.ts';
import type { CommandSpec } from '../../daemon/cli/command.ts';
import { configOptions } from '../../daemon/cli/config/flags.ts';
import { loadConfig } from '../../daemon/config/load.ts';
import { thisMachine } from '../../daemon/config/machine.ts';

const commands = await loadCommands();

const root = fileURLToPath(new URL('../..', import.meta.url));
const pages = globSync('**/*.md', {
  cwd: root,
  exclude: ['**/node_modules', '**/dist', '**/target', 'coverage', 'release'],
}).map((page) => page.replaceAll(path.sep, '/'));
const manual = pages.filter((page) => /^(?:docs\/|README)/.test(page));
const read = (page: string): string => readFileSync(path.join(root, page), 'utf8');
const withoutCode = (text: string): string =>
  text.replaceAll(/```.*?```/gs, '').replaceAll(/`[^`\n]*`/g, '');

/** Anchors as GitHub makes them of headings. */
function anchorsOf(page: string): ReadonlySet<string> {
  const headings = read(page).matchAll(/^#{1,6} (.+)$/gm);
  return new Set(
    Array.from(headings, ([, text = '']) =>
      text
        .replaceAll(/\[([^\]]*)\]\([^)]*\)/g, '$1')
        .toLowerCase()
        .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
        .trim()
        .replaceAll(/\s/g, '-'),
    ),
  );
}

it.each(pages)('%s: every link leads somewhere', (page) => {
  const broken: string[] = [];
  for (const [, target = ''] of withoutCode(read(page)).matchAll(/\]\(([^)\s]+)\)/g)) {
    if (/^[a-z]+:/.test(target)) continue;
    const [file = '', anchor] = target.split('#');
    const place = file === '' ? page : path.join(path.dirname(page), decodeURIComponent(file));
    const isThere = existsSync(path.join(root, place));
    const isHeading = anchor === undefined || !place.endsWith('.md');
    if (!isThere || !(isHeading || anchorsOf(place).has(decodeURIComponent(anchor)))) {
      broken.push(target);
    }
  }
  expect(broken).toEqual([]);
});

it.each([
  ['README.md', 'docs/'],
  ['README.zh-CN.md', 'docs/zh-CN/'],
])('%s leads to every page of %s', (readme, folder) => {
  const ofFolder = pages.filter((page) =>
    new RegExp(`^${folder}(?:start|guides|registries|concepts)/`).test(page),
  );
  const text = read(readme);
  expect(ofFolder.filter((page) => !text.includes(`](${page}`))).toEqual([]);
});

/** Blocks of one language in all pages of the manual. */
function blocks(language: string): readonly (readonly [page: string, text: string])[] {
  return manual.flatMap((page) =>
    Array.from(
      read(page).matchAll(new RegExp(`^ *\`\`\`${language}\n(.*?)^ *\`\`\``, 'gms')),
      ([, text = '']) => [page, text] as const,
    ),
  );
}

/** Flags that every command has. */
const common = ['json', 'lang', 'output', 'data-dir', 'socket', 'at', 'help', 'version'];

describe('each command in the manual', () => {
  const lines = new Set(
    blocks('sh').flatMap(([, text]) =>
      text
        .replaceAll('\\\n', ' ')
        .split('\n')
        .map((line) => line.replace(/\s+#.*$/, '').trim())
        .filter((line) => /^(?:sudo )?syncer /.test(line)),
    ),
  );
  it.each([...lines])('%s', (line) => {
    // A quoted text is one word.
    const words = (line.replace(/^sudo /, '').match(/'[^']*'|\S+/g) ?? []).slice(1);
    let among: readonly CommandSpec[] = commands;
    let spec: CommandSpec | undefined;
    for (const word of words) {
      const next = among.find(({ name }) => name === word);
      if (next === undefined) break;
      spec = next;
      among = next.subcommands ?? [];
    }
    spec = among.find(({ name }) => name === spec?.defaultSubcommand) ?? spec;
    expect(spec !== undefined || line === 'syncer --version', 'names a command').toBe(true);
    const known = [
      ...(spec?.options ?? []).map(({ flags }) => flags),
      ...common.map((flag) => `--${flag}`),
    ];
    const named = words.filter((word) => word.startsWith('-'));
    const unknown = named.filter(
      (flag) => !known.some((flags) => flags.split(/[ ,]+/).includes(flag)),
    );
    expect(unknown).toEqual([]);
    if (spec?.name !== 'daemon') return;
    const flags = Object.fromEntries(
      words.flatMap((word, index) =>
        word.startsWith('--') && configOptions.some((option) => option.flags.startsWith(`${word} `))
          ? [[word.slice(2), words[index + 1] ?? '']]
          : [],
      ),
    );
    delete flags.config;
    const input = { flags, environment: {}, readFile: () => '', machine: thisMachine({}) };
    expect(loadConfig(input).problems).toEqual([]);
  });
});

it.each(
  /* Rules, the desktop's policy and the settings of applications have tests of their own. */ blocks(
    'yaml',
  ).filter(
    ([page, text]) =>
      !page.endsWith('rules.md') &&
      !page.endsWith('desktop.md') &&
      !text.startsWith('# application.yml'),
  ),
)('%s: the daemon takes the settings\n%s', (_page, text) => {
  const flags = { config: 'syncer.yaml' };
  const input = { flags, environment: {}, readFile: () => text, machine: thisMachine({}) };
  expect(loadConfig(input).problems).toEqual([]);
});

interface Container {
  readonly command?: readonly string[];
  readonly env?: readonly { readonly name: string; readonly value?: string }[];
}
interface Resource {
  readonly kind: string;
  readonly spec?: {
    readonly template?: { readonly spec: { readonly containers: readonly Container[] } };
  };
}

it.each(['one.yaml', 'three.yaml', 'registry.yaml', 'openshift.yaml'])(
  'docs/kubernetes/%s starts what the image has, and sets what the daemon takes',
  (file) => {
    const resources = parseAllDocuments(read(`docs/kubernetes/${file}`)).map(
      (document) => document.toJS() as Resource,
    );
    const containers = resources.flatMap(({ spec }) => spec?.template?.spec.containers ?? []);
    // The programs beside the syncer that the image has (build/package/stage.ts).
    for (const { command } of containers) {
      if (command === undefined) continue;
      expect(command.filter((word) => word.startsWith('/'))).toEqual(
        ['node/node', 'daemon/etcd-pod.js', 'etcd/etcd'].map((file) => `${application}/${file}`),
      );
    }
    const variables = containers
      .flatMap(({ env = [] }) => env)
      .filter(({ name }) => name.startsWith('SYNCER_'));
    expect(variables.length).toBeGreaterThan(1);
    const environment = Object.fromEntries(
      variables.map(({ name, value = 'pod-0' }) => [name, value]),
    );
    const input = { flags: {}, environment, readFile: () => '', machine: thisMachine({}) };
    expect(loadConfig(input).problems).toEqual([]);
  },
);
