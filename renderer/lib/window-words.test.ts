import { expect, it } from 'vitest';
import { describeError, wrongArgument } from '../../proto/errors.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { englishCatalogue, lookUp, type Catalogue } from '../../proto/text/translator.ts';
import { inWindowWords } from './window-words.ts';

const english = inWindowWords(createTranslator('en'));

function flatten(node: Catalogue | string | undefined, path: string): [string, string][] {
  if (typeof node === 'string') return [[path, node]];
  return Object.entries(node ?? {}).flatMap(([name, inner]) => flatten(inner, `${path}.${name}`));
}

const names = (text = '') =>
  Array.from(text.matchAll(/(?<!other )\{(\w+)[,}]/g), ([, name]) => name);
const { health, doctor, fleet, ...ofErrors } = (englishCatalogue.ui as Catalogue)
  .instead as Catalogue;

it('replaces only existing errors, with their parameters, and names no command or flag', () => {
  const own = flatten(ofErrors, 'errors');
  expect(own.length).toBeGreaterThan(0);
  for (const [key, text] of own) {
    const originals = ['text', 'remedy'].map((part) =>
      lookUp(englishCatalogue, key.replace(/\w+$/, part)),
    );
    expect(originals, key).not.toContain(undefined);
    expect(originals.flatMap(names), key).toEqual(expect.arrayContaining(names(text)));
    expect(text).not.toMatch(/“syncer |--[a-z]/);
  }
});

it('names buttons and pages in the remedies of incidents and checks', () => {
  for (const [area, texts] of Object.entries({ health, doctor, fleet })) {
    for (const [key, text] of flatten(texts, area)) {
      const original = lookUp(englishCatalogue, key);
      expect(original, key).toBeDefined();
      expect(names(original), key).toEqual(expect.arrayContaining(names(text)));
    }
  }
  expect(english('health.remedy.peer-paused', { subject: 'lab' })).toBe('“Resume” ends the pause.');
  expect(english('doctor.remedy.registry-lost')).toContain('choose “Stop waiting”');
});

it('says what a typed value may be, in the language of the window', () => {
  const error = wrongArgument('--name', 'a*', { key: 'config.expects.exact-name' });
  expect(error.message).toBe('--name cannot be a*. Expected: a name without * and ?.');
  expect(describeError(error, inWindowWords(createTranslator('zh-CN')))).toEqual({
    text: '“a*”不正确，应为：不含 * 和 ? 的名称。',
    remedy: '请改正后重试。',
  });
});

it('names a setting by its label, except in the syntax of a file', () => {
  const parameters = { key: 'tls.cert', needs: 'tls.key', why: 'pair' };
  expect(english('errors.config.incomplete.remedy', parameters)).toBe(
    'Set “Private key”, too, or remove “Certificate”.',
  );
  expect(english('errors.config.colon.remedy', { key: 'node' })).toContain('“node: ”');
});
