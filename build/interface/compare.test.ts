import { expect, it } from 'vitest';
import { explain, findBreaks } from './compare.ts';
import { readRelease } from './released.ts';

const release = readRelease();
const without = (fact: string) => release.facts.filter((other) => other !== fact);

it.each([
  ...['command', 'condition', 'driver', 'error', 'exit', 'http', 'json', 'key', 'kit'],
  ...['message', 'metric', 'rpc', 'variable', 'webhook'],
])('reports a released line of the kind %s that is gone', (kind) => {
  const offers = release.facts.filter((line) => !line.includes(' requires '));
  const fact = offers.find((line) => line.startsWith(`${kind} `)) ?? '';
  expect(findBreaks(release, without(fact), [])).toEqual([{ fact, kind: 'gone' }]);
});

const small = {
  version: '0.9.0',
  facts: [
    'key a default 1',
    'key a requires a value at least 1',
    'key a requires a value at most 9',
  ],
};

it.each([
  ['key b default 1', true],
  ['key ab requires a value at most 1', true],
  ['key a requires a value at most 10', true],
  ['key a requires a value at least -1', true],
  ['key a requires a value at most 8', false],
  ['key a requires a value at least 2', false],
  ['key a requires a length at most 10', false],
  ['key a requires b', false],
])('with no other demand, “%s” passes: %s', (fact, passes) => {
  const breaks = findBreaks(small, ['key a default 1', fact], []);
  expect(breaks).toEqual(passes ? [] : [{ fact, kind: 'demanded' }]);
});

it.each([
  ['0.10.0', 'key a default 1', 0],
  ['0.10.0', 'key a', 1],
  ['0.9.0', 'key a default 1', 1],
])('with a row of %s that replaces “%s”, finds %i breaks', (since, line, count) => {
  expect(findBreaks(small, ['key a default 2'], [{ since, replaces: [line] }])).toHaveLength(count);
});

it('names the line, its successor and the remedy', () => {
  const facts = ['key a default 2'];
  expect(explain(findBreaks(small, facts, []), small, facts)).toMatch(
    /gone: +key a default 1\n +now: +key a default 2\n.*proto\/compatibility\.ts/,
  );
});
