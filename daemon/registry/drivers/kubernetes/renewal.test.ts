// Tests when logins are renewed, and what is taken from a kubeconfig that has changed.

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { readKubeconfigFile } from './kubeconfig-file.ts';
import { readKubeconfig } from './kubeconfig.ts';
import { createLogins } from './login.ts';
import { storeTokens } from './oidc-store.ts';
import { Renewal, type Credential } from './renewal.ts';

let folder: string;
let file: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'kubeconfig-'));
  file = join(folder, 'config');
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Asks for a credential each second, and returns the seconds in which one was issued. */
async function issuedAt(
  seconds: number,
  issue: (nowMs: number) => Credential,
  answer: 'accepted' | 'refused' = 'accepted',
) {
  const times = { issued: [] as number[], failed: [] as number[] };
  let second = 0;
  const renewal = new Renewal(() => 1_000 * second);
  for (; second < seconds; second += 1) {
    try {
      await renewal.get(async () => {
        times.issued.push(second);
        return issue(1_000 * second);
      });
      renewal[answer]();
    } catch {
      times.failed.push(second);
    }
  }
  return times;
}

it('renews a credential before it expires', async () => {
  const living = (lifeMs: number) => (nowMs: number) => ({ expiresMs: nowMs + lifeMs });
  expect((await issuedAt(200, living(120_000))).issued).toEqual([0, 90, 180]);
  expect((await issuedAt(5, living(4_000))).issued).toEqual([0, 2, 4]);
  expect((await issuedAt(200, living(Infinity))).issued).toEqual([0]);
});

it('asks less and less often while the server refuses the results', async () => {
  const { issued } = await issuedAt(70, () => ({ expiresMs: Infinity }), 'refused');
  expect(issued).toEqual([0, 1, 2, 4, 8, 16, 32, 62]);
});

it('uses a credential until its end if its renewal fails', async () => {
  const times = await issuedAt(62, (nowMs) => {
    if (nowMs > 0) throw new Error('the cloud does not answer');
    return { expiresMs: 60_000 };
  });
  expect(times).toEqual({ issued: [0, 30, 31, 33, 37, 45, 61], failed: [60, 61] });
});

const lab = { server: 'https://lab:6443', 'certificate-authority-data': btoa('lab') };
/** Each context has a cluster and a user of its name. The first one is the current one. */
function write(
  contexts: Record<string, readonly [cluster: object, token: string]>,
  exec?: object,
): void {
  const all = Object.entries(contexts);
  const config = {
    'current-context': all[0]?.[0],
    clusters: all.map(([name, [cluster]]) => ({ name, cluster })),
    users: all.map(([name, [, token]]) => ({ name, user: { token, exec } })),
    contexts: all.map(([name]) => ({ name, context: { cluster: name, user: name } })),
  };
  writeFileSync(file, JSON.stringify(config));
}
const production = { ...lab, server: 'https://production:6443' };
const tunnel = { ...lab, 'certificate-authority-data': btoa('production') };

it.each([
  ['a new token', { a: [lab, 'new'] }, undefined, 'new'],
  ['a new context of the cluster', { b: [lab, 'new'], a: [lab, 'old'] }, undefined, 'new'],
  ['no other context than the named one', { b: [lab, 'new'], a: [lab, 'old'] }, 'a', 'old'],
  ['its own context', { b: [production, 'other'], a: [lab, 'new'] }, undefined, 'new'],
  ['no context of another cluster', { b: [production, 'other'] }, undefined, 'old'],
  ['no token for another address', { a: [production, 'other'] }, undefined, 'old'],
  ['no token for another authority', { a: [tunnel, 'other'] }, undefined, 'old'],
] as const)('after a refusal it takes %s', async (_what, contexts, wanted, token) => {
  write({ a: [lab, 'old'] });
  const logins = createLogins(readKubeconfig([file], wanted), () => 0);
  const first = await logins.now();
  write(contexts);
  logins.refused(first);
  const second = await logins.now();
  expect(second).toMatchObject({
    headers: { authorization: `Bearer ${token}` },
    tls: { ca: 'lab' },
  });
  // Other calls that were refused with the first login do not discard the second one.
  logins.refused(first);
  expect(await logins.now()).toBe(second);
});

/** Returns a function that gives the token of the next login, and has the server refuse that. */
function refusing(): () => Promise<string | undefined> {
  const logins = createLogins(readKubeconfig([file], undefined), () => 0);
  return async () => {
    const login = await logins.now();
    logins.refused(login);
    return login.headers.authorization;
  };
}

it('runs a helper only while the token beside it is refused', async () => {
  const exec = { command: process.execPath, args: ['-p', `'{"status":{"token":"made"}}'`] };
  write({ a: [lab, 'old'] }, exec);
  const next = refusing();
  expect([await next(), await next(), await next()]).toEqual([
    'Bearer old',
    'Bearer made',
    'Bearer made',
  ]);
  write({ a: [lab, 'new'] }, exec);
  expect(await next()).toBe('Bearer new');
});

it('tries the token again if the helper beside it fails', async () => {
  write({ a: [lab, 'good'] }, { command: process.execPath, args: ['-e', 'process.exit(1)'] });
  const next = refusing();
  expect(await next()).toBe('Bearer good');
  await expect(next()).rejects.toThrow(/helper '.+' .* ended with 1/);
  expect(await next()).toBe('Bearer good');
});

const block = (tokens: string): string =>
  `# mine\nusers:\n- name: a\n  user:\n    auth-provider:\n      config:\n${tokens.replaceAll(/^/gm, '        ')}\n      name: oidc\n`;
it.each([
  ['YAML', block('id-token: old # why\nrefresh-token: spent')],
  ['YAML without an ID token', block('refresh-token: spent').replaceAll('\n', '\r\n')],
  ['YAML with an empty ID token', block("id-token:\nrefresh-token: 'spent'")],
  ['YAML with folded tokens', block('id-token: >-\n  old\nrefresh-token: >-\n  spent')],
  ['JSON', '{"users":[{"user":{"auth-provider":{"config":{"refresh-token":"spent"}}}}]}'],
])('stores renewed tokens in %s, and keeps the rest', async (_what, text) => {
  writeFileSync(file, text);
  await storeTokens(file, { spent: 'of an earlier login', refresh: 'next', id: 'new' });
  expect(readFileSync(file, 'utf8')).toBe(text);
  await storeTokens(file, { spent: 'spent', refresh: 'next', id: 'new' });
  const { config } = readKubeconfigFile(file).users[0]?.user['auth-provider'] ?? {};
  expect(config).toEqual({ 'id-token': 'new', 'refresh-token': 'next' });
  expect(readFileSync(file, 'utf8').match(/#.*/g)).toEqual(text.match(/#.*/g));
});
