// Reads the commands of a page, and keeps track of those that a scenario has taken.

import { readFileSync } from 'node:fs';
import { marked, type Tokens } from 'marked';
import { expect } from 'vitest';

export type Page = ReturnType<typeof openPage>;

/** Blocks without a language show output. Any language that is not named here counts as a shell. */
const notShell = new Set(['', 'yaml', 'json', 'text']);

export function openPage(name: string) {
  const source = readFileSync(new URL(`../../../docs/${name}`, import.meta.url), 'utf8');
  const blocks: Tokens.Code[] = [];
  const spans: string[] = [];
  void marked.walkTokens(marked.lexer(source), (token) => {
    if (token.type === 'code') blocks.push(token as Tokens.Code);
    if (token.type === 'codespan') spans.push((token as Tokens.Codespan).text);
  });
  const commands = blocks
    .filter(({ lang = '', text }) => !notShell.has(lang) || text.startsWith('syncer '))
    .flatMap(({ text }) => text.replaceAll('\\\n', '').split('\n'))
    .map((line) => line.replace(/(?:^|\s)#.*/, '').trim())
    .filter((line) => line !== '');
  const left = [...commands];
  return {
    /** The lines of the shell blocks, without comments. */
    commands,
    /** Those that nobody has taken. */
    left,
    /** The calls of `syncer` within sentences. */
    mentioned: spans.filter((span) => /^(?:sudo )?syncer /.test(span)),
    settings: blocks.filter(({ lang }) => lang === 'yaml').map(({ text }) => text),
    /** Returns the first line left that contains `part`, with the reader's own values in place of the examples. */
    take(part: string, values: Readonly<Record<string, string>> = {}): string {
      let line = left.find((each) => each.includes(part));
      if (line === undefined) throw new Error(`docs/${name} has no further command with "${part}"`);
      left.splice(left.indexOf(line), 1);
      for (const [example, value] of Object.entries(values)) {
        expect(line).toContain(example);
        line = line.replace(example, () => value);
      }
      return line;
    },
  };
}

/** Splits a simple command into words, as a shell does. */
export function wordsOf(command: string): string[] {
  return Array.from(command.matchAll(/'([^']*)'|\S+/g), ([word, inner]) => inner ?? word);
}
