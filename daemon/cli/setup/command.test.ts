// All that happens before the system service starts, which it never does here. test/pool/setup.test.ts has real daemons.

import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { startLabRegistry, type LabRegistry } from '../../lab/lab.ts';
import { newMachine } from './machine.fixture.ts';

let lab: LabRegistry;
beforeAll(async () => void (lab = await startLabRegistry()));
afterAll(() => lab.close());

it('fills in the file of the package once, and enables the service', async () => {
  const { run, text, host } = newMachine();
  const line = { clusterName: '007', scAddr: new URL(lab.url).host };
  const variables = { SYNCER_GUARD_COUNT: '80' };
  expect(await run(line, variables)).toEqual({
    code: 'service.no-start',
    changes: ['configured', 'enabled'],
  });
  expect(host.commands).toContain('systemctl enable syncer.service');
  expect(parse(text())).toEqual({
    clusterName: '007',
    registry: { kind: 'servicecenter', addresses: [lab.url] },
    guard: { count: 80 },
    pool: { closedByDefault: true },
  });
  expect((await run(line, variables)).changes).toEqual(['enabled']);
});

it('leaves the pool open if it is given a join address', async () => {
  const { run, text } = newMachine();
  await run({ clusterName: 'a', scAddr: lab.url, joinAddr: '127.0.0.1:1' });
  expect(Object.keys(parse(text()) as object).sort()).toEqual([
    'clusterName',
    'gossip',
    'registry',
  ]);
});

it.each([
  [{ clusterName: 'b' }, 'setup.other-site'],
  [{ scAddr: '127.0.0.2' }, 'setup.other-site'],
  [{ scAddr: '127.0.0.1:8849' }, 'setup.other-site'],
  [{ registryKind: 'none' }, 'setup.other-site'],
  [{ scAddr: 'nacos://127.0.0.1?namespace=other' }, 'setup.other-site'],
  [{ invitation: '' }, 'request.missing-argument'],
  [{ invitation: 'CODE' }, 'invite.no-code'],
  [{ managedBy: 'ops' }, 'request.missing-argument'],
  [{ bindAddr: 'a:b:c' }, 'config.wrong-value'],
  [{ proxy: 'socks5://127.0.0.1' }, 'setup.wrong-proxy'],
  [{ clusterName: 'a', scAddr: '127.0.0.1' }, 'service.no-start'],
])('leaves the file of a site alone: %j ends with %s', async (line, code) => {
  const before =
    'clusterName: a\nregistry: { kind: nacos, addresses: ["http://127.0.0.1:8848/nacos"] }\n';
  const { run, text } = newMachine(before);
  expect((await run(line)).code).toBe(code);
  expect(text()).toBe(before);
});

it('needs the kind of a registry that is down, and keeps its login from other users', async () => {
  const { run, text, configFile } = newMachine();
  const down = await startLabRegistry();
  await down.close();
  const line = { clusterName: 'a', scAddr: down.url };
  expect(await run(line)).toEqual({ code: 'setup.no-registry', changes: [] });
  for (const password of ['0123', 'a: #b']) {
    await run(
      { ...line, registryKind: 'servicecenter' },
      {
        SYNCER_REGISTRY_CREDENTIALS_ACCOUNT: 'root',
        SYNCER_REGISTRY_CREDENTIALS_PASSWORD: password,
      },
    );
    expect(parse(text())).toMatchObject({ registry: { credentials: { password } } });
  }
  // Windows has no modes.
  expect(process.platform === 'win32' ? 0 : statSync(configFile).mode & 0o7).toBe(0);
});

it('gives the service a proxy, which that of a shell does not replace', async () => {
  const { run, environmentFile } = newMachine();
  writeFileSync(environmentFile, 'TZ=UTC\nhttps_proxy=http://old.invalid');
  const line = { clusterName: 'ops', registryKind: 'none', proxy: 'me:a$b@new.invalid:3128' };
  expect((await run(line)).changes).toContain('proxy');
  expect((await run(line)).changes).not.toContain('proxy');
  await run({}, { HTTPS_PROXY: 'http://shell.invalid' });
  expect(readFileSync(environmentFile, 'utf8')).toBe(
    "TZ=UTC\nHTTPS_PROXY='http://me:a$b@new.invalid:3128'\n",
  );
});
