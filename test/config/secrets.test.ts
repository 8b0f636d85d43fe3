// Gives the program a secret in right and wrong places, and looks for it in everything that comes out.

import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { RegistryAccess } from '../../daemon/registry/access.ts';
import type { RegistryCondition, RegistryDriver } from '../../daemon/registry/driver.ts';
import { createDriver } from '../../daemon/registry/catalog/drivers.ts';
import { systemClock } from '../../daemon/support/clock.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { systemRandom } from '../../daemon/support/random.ts';
import { startDaemon } from '../support/daemon.ts';
import { poll } from '../support/poll.ts';
import { askSyncer } from '../support/run-syncer.ts';

type Credentials = NonNullable<RegistryAccess['credentials']>;

const secret = 'Tr0ub4dor-and-three';
const gossipKey = Buffer.from('sixteen byte key').toString('base64');

function fileWith(content: string, name = 'file'): string {
  const folder = mkdtempSync(join(tmpdir(), 'syncer-secrets-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

/** Returns all that `config check` prints, as text and as JSON. */
async function check(...words: string[]): Promise<string> {
  const dataDir = join(fileWith(''), '..');
  const runs = await Promise.all(
    [[], ['--json']].map((more) => askSyncer(dataDir, ['config', 'check', ...words, ...more])),
  );
  expect(runs.map(({ code }) => code)).not.toContain(0);
  return runs.map(({ out, error }) => out + error).join('');
}

describe('a mistake does not repeat the secret', () => {
  it.each([
    `registry:\n  credentials:\n    password: *${secret}`,
    `registry:\n  credentials:\n    password: >${secret}`,
    `registry:\n  credentials:\n    password: "a" ${secret}`,
    `registry:\n  credentials:\n    password: ]${secret}`,
    `registry:\n  credentials: { account: a, password:${secret} }`,
    `registry:\n  credentials: admin:${secret}`,
    `registry:\n  - credentials: { password: ${secret} }`,
    `registry:\n  addresses: ['http://admin:${secret}/x@sc:0']`,
    `registry:\n  addresses: ['http://sc:30100/?token=${secret}']`,
    `gossip:\n  keys: [*${secret}]`,
    `notify: https://chat.example/hooks/${secret}`,
    secret,
  ])('in the file %j', async (content) => {
    expect(await check('--config', fileWith(content))).not.toContain(secret);
  });

  it.each([
    [`--encript=${secret}`],
    ['--encrypt', gossipKey, secret],
    ['--notify-url', `chat.example/${secret}`],
    ['--url', `http://admin:${secret}@host`],
  ])('on the command line: %s', async (...words) => {
    expect(await check(...words)).not.toContain(secret);
  });

  it.each([
    ['a tab', `\ttoken: ${secret}`, 4],
    ['an open quote', `    token: "${secret}\n- name: other`, 4],
    ['a second colon', `    token: ${secret}: ${secret}`, 4],
  ])('in a kubeconfig with %s', async (_what, lines, line) => {
    const kubeconfig = fileWith(`users:\n- name: robot\n  user:\n${lines}\n`);
    const settings = JSON.stringify({ registry: { kind: 'kubernetes', options: { kubeconfig } } });
    const said = await check('--config', fileWith(settings));
    expect(said).not.toContain(secret);
    expect(said).toContain(`line ${line}: `);
    expect(said).toContain('registry.options.kubeconfig');
    expect(said).not.toContain('registry.kind');
  });
});

/** Starts a server whose error page repeats each request, as a proxy in debug mode does. */
async function echoServer(status = 500): Promise<string> {
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      const { authorization = '', 'x-consul-token': token = '' } = request.headers;
      const [scheme, value = ''] = authorization.split(' ');
      const sent = scheme === 'Basic' ? Buffer.from(value, 'base64').toString() : value;
      const said = `echo ${sent} ${String(token)} ${body.replaceAll(/\W?password\W+/g, ' ')}`;
      response
        .writeHead(status)
        .end(JSON.stringify({ message: said, errorMessage: said, detail: said }));
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Returns a driver whose servers all repeat its requests. */
async function echoedDriver(kind: string, credentials: Credentials, statuses = [500]) {
  const addresses = await Promise.all(statuses.map((status) => echoServer(status)));
  const registry = { addresses, cluster: 'a', pollMinMs: 200, credentials };
  const environment = { clock: systemClock, random: systemRandom, logger: silentLogger };
  const driver = createDriver(kind, { registry }, environment);
  onTestFinished(() => driver.stop());
  return driver;
}

/** Returns the first condition of a driver that contains `word`. */
async function conditionWith(word: string, driver: RegistryDriver): Promise<string> {
  const conditions: RegistryCondition[] = [];
  driver.start({ changed: () => undefined, condition: (one) => conditions.push(one) }, undefined);
  return poll(
    () => conditions.map((one) => JSON.stringify(one)).find((one) => one.includes(word)),
    60_000,
  );
}

describe.each([secret, 'Tr0ub'])('the status does not repeat the login %s that', (password) => {
  const account = { name: 'admin', password };
  it.each([
    ['servicecenter', { token: password }],
    ['servicecenter', account],
    ['eureka', account],
    ['nacos', account],
    ['consul', { token: password }],
    ['kubernetes', { token: password }],
  ])('%s quotes in an error: %j', async (kind, credentials) => {
    const driver = await echoedDriver(kind, credentials);
    expect(await conditionWith('echo', driver)).not.toContain(password);
  });
});

describe('a short password', () => {
  const account = { name: 'admin', password: 'Tr0ub' };
  const expectHidden = (result: unknown): void => {
    expect(JSON.stringify(result)).toContain('echo admin:<redacted>');
    expect(JSON.stringify(result)).not.toContain(account.password);
  };

  it('is in no failed call', async () => {
    const driver = await echoedDriver('eureka', account);
    const ref = { domain: 'default', project: 'default', serviceId: 'ORDERS', instanceId: 'one' };
    expectHidden(await driver.removeInstance(ref, 'b', new AbortController().signal));
  });

  it('is in no list of bad servers', async () => {
    const driver = await echoedDriver('eureka', account, [500, 404]);
    expectHidden(await driver.builtIn?.checkServers?.());
    await conditionWith('echo', driver);
    expectHidden(driver.facts().badServers);
  });

  it('stays if it is also the account, because the gaps would give it away', async () => {
    const driver = await echoedDriver('eureka', { name: 'admin', password: 'admin' });
    expect(await conditionWith('echo', driver)).toContain('echo admin:admin');
  });
});

it(
  'a daemon shows no secret of its flags in the process list or the log',
  { tags: 'linux' },
  async () => {
    const server = await echoServer();
    const daemon = await startDaemon({
      cluster: 'a',
      registries: [server],
      flags: ['--encrypt', gossipKey, `--notify-url=${server}/${secret}`],
      env: { SYNCER_REGISTRY_CREDENTIALS_TOKEN: secret },
    });
    onTestFinished(async () => {
      await daemon.stop();
    });
    const commandLine = readFileSync(`/proc/${daemon.pid}/cmdline`, 'utf8');
    expect(commandLine).toContain('daemon --sc-addr');
    await poll(() => daemon.log.find(({ msg }) => msg.includes('echo')), 60_000);
    const commands = [['status'], ['status', '--json'], ['doctor', 'registry'], ['config', 'show']];
    const runs = await Promise.all(commands.map((words) => askSyncer(daemon.dataDir, words)));
    const all = JSON.stringify([commandLine, daemon.log, runs]);
    expect(all).not.toContain(secret);
    expect(all).not.toContain(gossipKey);
    // The key is in use all the same.
    expect((await askSyncer(daemon.dataDir, ['keys', 'list'])).out).toContain(gossipKey);
  },
);
