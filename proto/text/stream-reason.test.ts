import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { streamReasons } from './stream-reason.ts';
import { createTranslator } from './translate.ts';

const english = createTranslator('en');
const chinese = createTranslator('zh-CN');
const away = (detail: string) => ({ cluster: 'beijing', state: 'left', detail });

it.each([
  'the cluster has left the pool',
  'nothing heard for 15 s',
  "'北京' is not heard: the peer closed the stream",
  "'北京' has stopped relaying: connect ECONNREFUSED 10.0.0.1:30191",
  'no common replication version: here 1, there 2; update this syncer',
])('leaves no English in a Chinese text: %s', (detail) => {
  expect(chinese('reason.peer-away', away(detail)).replace('beijing', '')).not.toMatch(/[a-z]{2}/);
});

it('rewords our reasons in English, and not the words of somebody else', () => {
  const reason = "'wuhan' is not heard: the cluster has left the pool";
  expect(english('reason.peer-away', away(reason))).toBe(
    "beijing has left: no contact with 'wuhan': the cluster has left the pool",
  );
  const other = 'HTTP 500: maybe the connection was lost somewhere';
  expect(chinese('reason.peer-away', away(other))).toContain(other);
});

it('knows the reasons as the daemon words them', () => {
  const folder = new URL('../../daemon/', import.meta.url);
  const source = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts') && !path.endsWith('.test.ts'))
    .map((path) => readFileSync(new URL(path, folder), 'utf8'))
    .join('\n');
  const pieces = streamReasons.flatMap(({ words }) => words.split(/'|\{\w+\}|; /));
  expect(pieces.filter((piece) => !source.includes(piece.trim()))).toEqual([]);
});
