import { expect, it } from 'vitest';
import { bestFirst, ranks, type Result } from './ranking.ts';

const listed: readonly Omit<Result, 'choose'>[] = [
  { kind: 'page', label: 'Logs' },
  { kind: 'service', label: 'log' },
  { kind: 'service', label: 'catalogue' },
  { kind: 'action', label: 'Pause shanghai', names: ['pause', '暂停'], needsWholeWord: true },
  { kind: 'setting', label: 'Address', names: ['notify.webhook.url'], fallback: ranks.mention },
  { kind: 'question', label: 'Why?' },
];
const results = listed.map((each) => ({ ...each, choose: () => undefined }));

it.each([
  ['webhook', 'Address'],
  ['log', 'log'],
  ['ＬＯＧＳ', 'Logs'],
  ['logue', 'catalogue'],
  ['shang pause', 'Pause shanghai'],
  ['暂停', 'Pause shanghai'],
  ['pa', 'Why?'],
  ['shanghai', 'Why?'],
  ['orders', 'Why?'],
])('puts first for %s: %s', (text, label) => {
  expect(bestFirst(text, results)[0]?.label).toBe(label);
});
