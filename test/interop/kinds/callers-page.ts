// Makes the text of docs/reference/callers.md, which says which applications can call which, from the results of `callers.test.ts`.

import { formatMarkdown } from '../../../build/format-markdown.ts';

export interface Outcome {
  readonly caller: string;
  readonly called: string;
  /** The error or wrong answer. Empty if the call worked. */
  readonly refusal: string;
}

/** A kind of registry in this run, or why it was missing. */
export type Run = { readonly title: string } & (
  | { readonly missing: string }
  | {
      /** The version of the server. */
      readonly version: string;
      readonly client: string;
      /** What makes its application prefer its own site, or `no`. */
      readonly near: string;
    }
);

const head = `# Compatibility: which applications can call which

[中文](../zh-CN/reference/callers.md)

A test starts a real server of every kind of registry, with an application beside it. Each application finds the others in
its own registry, with the client library that is usual there, and calls them. \`npm run test:nightly -- kinds/callers\`
runs it, and writes this page to \`dist/callers.md\`. Dubbo has its own protocol: Dubbo consumers call Dubbo providers at any
[ZooKeeper](../registries/zookeeper.md) or Nacos.
`;

/** Returns the formatted page. */
export async function callersPage(
  runs: readonly Run[],
  outcomes: readonly Outcome[],
): Promise<string> {
  const titles = runs.map(({ title }) => title);
  const cell = (caller: string, called: string): string => {
    const found = outcomes.find((one) => one.caller === caller && one.called === called);
    if (found === undefined) return 'not tried';
    if (found.refusal !== '') return `no: ${found.refusal}`;
    return caller === called ? 'same site' : 'yes';
  };
  const text = [
    head,
    table([
      ['an application at ↓ calls one at →', ...titles],
      ...titles.map((caller) => [caller, ...titles.map((called) => cell(caller, called))]),
    ]),
    'If a service exists here and at other sites, the local instances are called first, and others only when none is left:\n',
    table([
      ['registry', 'server', 'client of the application', 'local instances first because of'],
      ...runs.map((run) =>
        'missing' in run
          ? [run.title, 'not tried', '', '']
          : [run.title, run.version, run.client, run.near],
      ),
    ]),
  ].join('\n');
  return formatMarkdown(text);
}

function table([first = [], ...rows]: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((text) => text.replaceAll('|', '\\|').replaceAll('\n', ' ')).join(' | ')} |`;
  return [line(first), line(first.map(() => '---')), ...rows.map(line), ''].join('\n');
}
