import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { chooseFeed, isSecureUrl } from './feed.ts';

function publisherFile(text?: string): string {
  const folder = mkdtempSync(path.join(tmpdir(), 'syncer-feed-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = path.join(folder, 'app-update.yml');
  if (text !== undefined) writeFileSync(file, text);
  return file;
}

it.each([
  ['https://example.com/syncer', true],
  ['http://127.0.0.1:8080', true],
  ['http://[::1]/', true],
  ['http://example.com', false],
  ['http://127.0.0.1.example.com', false],
  ['file:///srv/updates', false],
  ['example.com', false],
])('takes updates from %s: %s', (url, isSecure) => expect(isSecureUrl(url)).toBe(isSecure));

it("keeps the publisher's signer when the policy names another feed", () => {
  const file = publisherFile('url: https://example.com\npublisherName: [Example]\n');
  expect(chooseFeed('https://example.org', file)).toMatchObject({
    url: 'https://example.org',
    publisherName: ['Example'],
  });
});

it("has no feed without the publisher's file, and refuses one that is insecure or broken", () => {
  expect(chooseFeed(undefined, publisherFile())).toBe('no-feed');
  for (const text of ['url: http://example.com', 'url: [']) {
    expect(() => chooseFeed(undefined, publisherFile(text))).toThrow(
      /app-update\.yml cannot be used/,
    );
  }
});
