// Tests what the driver reads from typical kubeconfig files.

import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { trustsSystemAfter } from '../../../support/system-ca.fixture.ts';
import { findContext } from './find-context.ts';
import { readKubeconfig } from './kubeconfig.ts';
import { createLogins } from './login.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'kubeconfig-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Writes a file, and returns its path. */
function write(name: string, content: string): string {
  const file = join(folder, name);
  writeFileSync(file, content);
  return file;
}

const baseConfig = `apiVersion: v1
kind: Config
current-context: production
clusters:
  - name: one
    cluster: { server: 'https://10.0.0.1:6443/', certificate-authority-data: ${Buffer.from('pem').toString('base64')} }
  - name: two
    cluster: { server: 'https://10.0.0.2:6443', proxy-url: 'http://proxy:3128', tls-server-name: kube }
contexts:
  - { name: production, context: { cluster: one, user: admin, namespace: shop } }
  - { name: testing, context: { cluster: two, user: robot } }
users:
  - { name: admin, user: { token: secret } }
  - { name: robot, user: { tokenFile: ./robot/token } }
`;

it('uses the current context or the given one, and resolves paths relative to the file', () => {
  const file = write('config', baseConfig);
  expect(readKubeconfig([file], undefined)).toMatchObject({
    server: 'https://10.0.0.1:6443',
    namespace: 'shop',
    ca: { text: 'pem' },
    user: { token: { text: 'secret' } },
  });
  expect(readKubeconfig([file], 'testing')).toMatchObject({
    server: 'https://10.0.0.2:6443',
    proxy: 'http://proxy:3128',
    serverName: 'kube',
    user: { token: { file: join(folder, 'robot', 'token') } },
  });
});

it('logs in at a given address like kubectl, whatever is wrong with other contexts of the file', () => {
  const text = baseConfig.replace('{ token: secret }', '{ auth-provider: { name: gcp } }');
  vi.stubEnv('KUBECONFIG', write('config', text));
  onTestFinished(() => void vi.unstubAllEnvs());
  const at = (address: string) =>
    findContext(undefined, undefined, { addresses: [address], cluster: 'c', pollMinMs: 1 });
  expect(at('https://10.0.0.2:6443').user.token).toEqual({ file: join(folder, 'robot', 'token') });
  expect(() => at('https://10.0.0.1:6443')).toThrow(/auth-provider 'gcp'/);
});

it('logs in as the current user of a given address if several are known, or with the given context', () => {
  const text = baseConfig
    .replace(
      'contexts:',
      'contexts:\n  - { name: viewing, context: { cluster: one, user: viewer } }',
    )
    .replace('users:', 'users:\n  - { name: viewer, user: { token: weak } }');
  vi.stubEnv('KUBECONFIG', write('config', text));
  onTestFinished(() => void vi.unstubAllEnvs());
  const access = { addresses: ['https://10.0.0.1:6443'], cluster: 'c', pollMinMs: 1 };
  expect(findContext(undefined, undefined, access).user.token).toEqual({ text: 'secret' });
  expect(findContext(undefined, 'viewing', access).user.token).toEqual({ text: 'weak' });
});

it('reaches the cluster through the proxy of kubectl: that of the kubeconfig, or else of the environment', () => {
  vi.stubEnv('HTTPS_PROXY', 'http://usual:3128');
  onTestFinished(() => void vi.unstubAllEnvs());
  const file = write('config', baseConfig);
  const proxyAt = (context: string) =>
    findContext(file, context, { addresses: [], cluster: 'c', pollMinMs: 1 }).proxy;
  expect(proxyAt('production')).toBe('http://usual:3128');
  expect(proxyAt('testing')).toBe('http://proxy:3128');
  write('config', baseConfig.replace('http://proxy:3128', ''));
  expect(proxyAt('testing')).toBe('http://usual:3128');
});

it('takes a password from the address, and does not show it', () => {
  const file = write(
    'config',
    baseConfig.replace('https://10.0.0.1', 'https://me:p%40ss@10.0.0.1'),
  );
  expect(readKubeconfig([file], undefined)).toMatchObject({
    server: 'https://10.0.0.1:6443',
    user: { basic: btoa('me:p@ss') },
  });
});

it('combines several files: the first value counts', () => {
  const first = write('first', 'current-context: testing\nusers: null\n');
  expect(readKubeconfig([first, write('config', baseConfig)], undefined).server).toBe(
    'https://10.0.0.2:6443',
  );
});

it.each([
  [
    'a context that is not there',
    baseConfig,
    'prodution',
    /no context 'prodution'; the nearest is 'production'/,
  ],
  [
    'a user that is not there',
    baseConfig.replace('user: robot', 'user: robo'),
    'testing',
    /no user/,
  ],
  [
    'no address',
    baseConfig.replace('https://10.0.0.1:6443/', 'ftp://kube'),
    undefined,
    /server 'ftp:..kube'/,
  ],
  ['another file', 'registry: { kind: consul }', undefined, /has no current context/],
  ['no YAML', 'clusters: [', undefined, /cannot be read/],
  ['a list that is none', 'clusters: here', undefined, /is no kubeconfig: clusters/],
  [
    'a login that kubectl no longer has',
    baseConfig.replace('{ token: secret }', '{ auth-provider: { name: gcp } }'),
    undefined,
    /auth-provider 'gcp'.*use an exec helper/,
  ],
])('reports the error: %s', (_what, text, context, message) => {
  const file = write('config', text);
  expect(() => readKubeconfig([file], context)).toThrow(message);
});

it('reads empty values and the words for true like kubectl', () => {
  const text = `clusters:
  - { name: one, cluster: { server: 'https://10.0.0.1:6443', insecure-skip-tls-verify: yes, proxy-url: } }
  - { name: unused, cluster: }
contexts:
  - { name: 2024, context: { cluster: one, user: "", namespace: } }
  - { name: unused, context: { cluster: "" } }
current-context: 2024
users: null
`;
  expect(readKubeconfig([write('config', text)], undefined)).toMatchObject({
    insecure: true,
    namespace: undefined,
    proxy: undefined,
    user: { token: undefined },
  });
});

it.each([
  [
    'fails',
    'console.error("bad", process.argv[2], process.env.API_KEY); process.exit(1)',
    /failed: bad/,
  ],
  ['prints no JSON', 'console.log(process.argv[2])', /did not print an ExecCredential/],
])('does not repeat the secrets of a helper that %s', async (_what, script, message) => {
  const exec = JSON.stringify({
    command: process.execPath,
    args: ['-e', script, '--', '--client-secret', 'hunter2'],
    env: [{ name: 'API_KEY', value: 'hunter3' }],
  });
  const file = write('config', baseConfig.replace('{ token: secret }', `{ exec: ${exec} }`));
  const login = createLogins(readKubeconfig([file], undefined), () => 0).now();
  await expect(login).rejects.toThrow(message);
  await expect(login).rejects.not.toThrow(/hunter/);
});

it('reads a token file again after a minute, or if the server rejects the token', async () => {
  mkdirSync(join(folder, 'robot'));
  const token = join('robot', 'token');
  write(token, 'first\n');
  let nowMs = 0;
  const context = readKubeconfig([write('config', baseConfig)], 'testing');
  const keeper = createLogins(context, () => nowMs);
  const said = async (): Promise<string | undefined> => (await keeper.now()).headers.authorization;
  expect(await said()).toBe('Bearer first');
  write(token, 'second');
  expect(await said()).toBe('Bearer first');
  nowMs = 61_000;
  expect(await said()).toBe('Bearer second');
  write(token, 'third');
  keeper.refused(await keeper.now());
  expect(await said()).toBe('Bearer third');
});

it('trusts the authorities of the system, like kubectl, if the kubeconfig names none', () => {
  mkdirSync(join(folder, 'robot'));
  write(join('robot', 'token'), 'secret');
  const file = write('config', baseConfig);
  const isTrustedIn = (context: string): boolean =>
    trustsSystemAfter(`
      const { createLogins } = await import('./daemon/registry/drivers/kubernetes/login.ts');
      const { readKubeconfig } = await import('./daemon/registry/drivers/kubernetes/kubeconfig.ts');
      await createLogins(readKubeconfig([${JSON.stringify(file)}], '${context}'), () => 0).now();`);
  expect(isTrustedIn('production')).toBe(false);
  expect(isTrustedIn('testing')).toBe(true);
});

it('runs an exec helper like kubectl, and reports its error message', async () => {
  write(
    'helper.mjs',
    `const { GIVEN: token, KUBERNETES_EXEC_INFO: info } = process.env;
if (process.argv[2] === 'fail') { console.error('log in first'); process.exitCode = 3; }
else if (!info.includes('"interactive":false')) process.exitCode = 4;
else console.log(JSON.stringify({ status: { token, expirationTimestamp: '2100-01-01T00:00:00Z' } }));
`,
  );
  if (process.platform === 'win32') write('helper.cmd', '@"%NODE%" "%~dp0helper.mjs" %*\r\n');
  else chmodSync(write('helper', '#!/bin/sh\nexec "$NODE" "$0.mjs" "$@"\n'), 0o755);
  const node = `{ name: NODE, value: ${JSON.stringify(process.execPath)} }`;
  const keeperFor = (argument: string) => {
    const exec = `{ exec: { apiVersion: client.authentication.k8s.io/v1, command: ./helper, args: [${argument}], env: [{ name: GIVEN, value: made }, ${node}], installHint: get it } }`;
    const file = write('config', baseConfig.replace('{ token: secret }', exec));
    return createLogins(readKubeconfig([file], undefined), () => 0);
  };
  expect((await keeperFor('give').now()).headers.authorization).toBe('Bearer made');
  await expect(keeperFor('fail').now()).rejects.toThrow(/'\.\/helper'.*log in first.*\(get it\)/s);
});
