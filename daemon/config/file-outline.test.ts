import { expect, it } from 'vitest';
import { damageOf, outlineOf } from './file-outline.ts';

const afterCommentingOut = (text: string) =>
  damageOf(text.replaceAll(/^/gm, '# '), { outline: outlineOf(text) });

it.each([
  'log:\n  level: debug\n',
  '# ours\r\n---\r\nlog: { level: debug }\r\n\r\nmetrics:\r\n  bind: 127.0.0.1:9100',
  'notify:\n  urls:\n  - https://hooks.example.test\nregistry:\n  # slow\n  pollMinMs: 500\n',
  'objectives:\n  "*": 99% within 10s over 30d\n',
  'ui:\n  bind: 127.0.0.1:30180\nrules:\n',
  'clusterName: beijing\n',
  '{}\n',
])('a file may lose all of %j', (text) => {
  expect(afterCommentingOut(text)).toBeUndefined();
});

it.each([
  'log:\n  level: debug\nmode: cluster\n',
  'log:\n  level: debug\n"mode": cluster\n',
  'rules:\n  export:\n  - match: {}\n    action: exclude\n',
  'gossip:\n  profile: wan\n  keys:\n    - MDEyMzQ1Njc4OWFiY2RlZg==\n',
  'registry:\n  pollMinMs: 500\n  addresses:\n    [http://10.0.0.1:30100]\n',
  'registry:\n  options:\n    log: true\n',
  'ui:\n  signIn:\n    domains: [example.test]\n',
  'pool: { closed: true }\n',
  '{"log":{},"pool":{"closed":true}}',
  '{\n  log: {}, pool: { closed: true }\n}\n',
])('a file that has lost all of %j is damaged', (text) => {
  expect(afterCommentingOut(text)).toBe('emptied');
});
