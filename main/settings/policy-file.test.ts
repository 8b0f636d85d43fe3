import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { readPolicy } from './policy-file.ts';

let file: string;

beforeEach(() => {
  file = path.join(mkdtempSync(path.join(tmpdir(), 'syncer-policy-')), 'desktop.yaml');
});
afterEach(() => rmSync(path.dirname(file), { recursive: true }));

async function read(text?: string, isTrusted = true) {
  if (text !== undefined) writeFileSync(file, text);
  const { values, updateFeed, problems } = await readPolicy(file, async () => isTrusted);
  return { values, updateFeed, problems: problems.map(({ code }) => code) };
}

it.each([undefined, '', '# Only comments.\n'])('fixes nothing with %j', async (text) => {
  expect(await read(text)).toEqual({ values: {}, updateFeed: undefined, problems: [] });
});

it('reports a file that cannot be read or parsed, and switches updates off', async () => {
  const unreadable = { values: {}, updateFeed: 'off', problems: ['settings.policy-unreadable'] };
  for (const text of ['theme: [', '- theme', 'dark']) expect(await read(text)).toEqual(unreadable);
  rmSync(file);
  mkdirSync(file);
  expect(await read()).toEqual(unreadable);
});

it('applies the valid values beside an invalid one, also those that equal the default', async () => {
  expect(await read('version: 1\nstartAtLogin: false\ntheme: pink\nthem: dark\n')).toEqual({
    values: { startAtLogin: false },
    updateFeed: undefined,
    problems: ['settings.policy-invalid'],
  });
});

it.each([
  ['https://example.com/syncer', 'https://example.com/syncer', []],
  ['off', 'off', []],
  ['false', 'off', []],
  ['http://example.com/syncer', 'off', ['settings.policy-invalid']],
  ['', 'off', ['settings.policy-invalid']],
])('takes the feed %j as %j', async (value, updateFeed, problems) => {
  expect(await read(`updateFeed: ${value}`)).toEqual({ values: {}, updateFeed, problems });
});

it('takes no feed from a file that an ordinary user could have written', async () => {
  expect(await read('theme: dark\nupdateFeed: https://example.com', false)).toEqual({
    values: { theme: 'dark' },
    updateFeed: 'off',
    problems: ['settings.policy-owner'],
  });
});

it.each(['reference/desktop.md', 'zh-CN/reference/desktop.md'])(
  'accepts the example of %s',
  async (page) => {
    const manual = readFileSync(new URL(`../../docs/${page}`, import.meta.url), 'utf8');
    const policy = await read(/```yaml\n(.*?)```/s.exec(manual)?.[1]);
    expect(policy).toMatchObject({ values: { startAtLogin: true }, problems: [] });
  },
);
