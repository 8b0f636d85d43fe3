import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { releaseNotes, withAbsoluteLinks } from './notes.ts';

const changelog = `# Changelog

## 1.3.0 (unreleased)

Next.

## 1.2.10

Ten.

## 1.2.1 (2026-01-02)

One.

### Before you upgrade

Read this.

## 1.2.0
`;

it('takes the section of the version, whatever the line endings', () => {
  const notes = 'One.\n\n### Before you upgrade\n\nRead this.\n';
  expect(releaseNotes('v1.2.1', '1.2.1', changelog)).toBe(notes);
  expect(releaseNotes('v1.2.1', '1.2.1', changelog.replaceAll('\n', '\r\n'))).toBe(notes);
});

it('gives a prerelease its own notes, or else those of the version to come', () => {
  const both = `${changelog}\n## 1.3.0-rc.1\n\nFirst try.\n`;
  expect(releaseNotes('v1.3.0-rc.1', '1.3.0-rc.1', both)).toBe('First try.\n');
  expect(releaseNotes('v1.3.0-rc.2', '1.3.0-rc.2', both)).toBe('Next.\n');
});

it.each([
  ['v1.2.10', '1.2.1', 'the tag is v1.2.10, but package.json has version 1.2.1'],
  ['1.2.1', '1.2.1', 'Tag v1.2.1'],
  ['v1.3.0', '1.3.0', 'Replace "unreleased"'],
  ['v1.2.0', '1.2.0', 'no notes below "## 1.2.0"'],
  ['v2.0.0', '2.0.0', 'no notes below "## 2.0.0"'],
])('refuses the tag %s for version %s', (tag, version, reason) => {
  expect(() => releaseNotes(tag, version, changelog)).toThrow(reason);
});

it('makes only relative links absolute', () => {
  expect(
    withAbsoluteLinks('[a](docs/a.md#x) [b](https://b.example) [c](#c)', 'https://r.example'),
  ).toBe('[a](https://r.example/docs/a.md#x) [b](https://b.example) [c](#c)');
});

it('finds the three parts for this version and every earlier one in our changelog', () => {
  const read = (file: string) => readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8');
  const ours = read('CHANGELOG.md').replace(' (unreleased)', '');
  const versions = ours.match(/(?<=^## )\S+/gm) ?? [];
  const current = (JSON.parse(read('package.json')) as { version: string }).version;
  for (const version of [current, ...versions]) {
    const parts = releaseNotes(`v${version}`, version, ours).match(/(?<=^### ).*/gm);
    expect(parts?.join(), version).toMatch(/^(Security,)?Added,Changed,(Fixed,)?Action required$/);
  }
});
