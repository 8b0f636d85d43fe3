// SASL logins at a real ZooKeeper, and a change of its watch manager. ZooKeeper's own Java client is the application.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { stampInstance } from '../../../daemon/model/stamp.ts';
import { createDriver } from '../../../daemon/registry/catalog/drivers.ts';
import { systemClock } from '../../../daemon/support/clock.ts';
import { silentLogger } from '../../../daemon/support/logger.ts';
import { systemRandom } from '../../../daemon/support/random.ts';
import { failureCode, sampleInstance, sampleService } from '../../contract/native-application.ts';
import { observe, type ObservedDriver } from '../../contract/observed-driver.ts';
import { skipNote } from '../../support/missing.ts';
import { zookeeperMissing } from '../servers/servers.ts';
import {
  optimizedWatches,
  startZooKeeper,
  zkCli,
  type ZooKeeperServer,
} from './zookeeper-server.ts';

const skipped = skipNote(zookeeperMissing);
const limitMs = 60_000;
const app = { name: 'app', password: 'secret' };
const provider =
  '-Dzookeeper.authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider';
const required = '-Dzookeeper.sessionRequireClientSASLAuth=true';

let folder: string;
let zookeeper: ZooKeeperServer;
/** For the server and for the client. */
let jaas: string;

function jaasFlag(name: string, content: string): string {
  writeFileSync(join(folder, name), content);
  return `-Djava.security.auth.login.config=${join(folder, name)}`;
}

function driverAt(root: string, credentials?: typeof app, authScheme = 'auto'): ObservedDriver {
  const addresses = [`http://${zookeeper.address}${root}`];
  const registry = {
    cluster: 'north',
    pollMinMs: 100,
    addresses,
    ...(credentials && { credentials }),
  };
  const environment = { clock: systemClock, random: systemRandom, logger: silentLogger };
  const given = { registry, options: { authScheme, layouts: ['spring-cloud'] } };
  const observed = observe(createDriver('zookeeper', given, environment), { known: 0 });
  onTestFinished(() => observed.stop());
  return observed;
}

async function refusalOf(observed: ObservedDriver): Promise<string> {
  await observed.untilCondition('refused-rights');
  return JSON.stringify(observed.conditions.at(-1));
}

/** Returns the path of the copy below the root. */
async function writeCopy({ driver }: ObservedDriver, name: string): Promise<string> {
  const signal = AbortSignal.timeout(limitMs);
  const service = sampleService({ name });
  const made = await driver.ensureService(service, 'south', signal);
  if (!made.ok) throw new Error(made.failure.detail);
  const base = sampleInstance({ endpoints: ['rest://10.9.0.7:8080'] });
  const origin = { originCluster: 'south', originService: 's', originInstance: 'i', epoch: 1 };
  const properties = stampInstance(base.properties, origin, undefined);
  const copy = { ...base, serviceId: made.value.serviceId, properties };
  expect(failureCode(await driver.putInstance(service, copy, signal))).toBe('ok');
  return `/services/${name}/syncer-copy-${copy.instanceId}`;
}

/** The commands with which an application of Spring Cloud registers. */
const registration = (root: string, name: string, acl: string): string[] => [
  `create ${root}/services/${name} x ${acl}`,
  `create ${root}/services/${name}/1 {"name":"${name}","id":"1","address":"10.8.0.1","port":80,"payload":{"@class":"org.springframework.cloud.zookeeper.discovery.ZookeeperInstance","id":"1","name":"${name}","metadata":{}},"serviceType":"DYNAMIC"} ${acl}`,
];
const found = (observed: ObservedDriver, name: string) =>
  observed.until(() =>
    observed.changes
      .flatMap(({ instances }) => instances)
      .find(({ serviceId }) => serviceId.includes(name)),
  );

async function restart(flags: readonly string[]): Promise<void> {
  await zookeeper.stop();
  await zookeeper.start(flags);
}

describe.skipIf(skipped !== '')(`SASL at a ZooKeeper${skipped}`, { timeout: 180_000 }, () => {
  const acl = 'sasl:app:cdrwa';
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'zookeeper-sasl-'));
    const module = 'org.apache.zookeeper.server.auth.DigestLoginModule required';
    jaas = jaasFlag(
      'digest.conf',
      `Server { ${module} user_app="secret" user_latin="pä,ß" user_wide="密码"; };
       Client { ${module} username="app" password="secret"; };`,
    );
    zookeeper = await startZooKeeper({ flags: [jaas, provider, required] });
    const folders = ['/site', '/site/services'].map((path) => `create ${path} x ${acl}`);
    await zkCli(zookeeper.address, [...folders, ...registration('/site', 'stock', acl)], [jaas]);
  }, 180_000);
  afterAll(async () => {
    await zookeeper.close();
    rmSync(folder, { recursive: true });
  });

  it('logs in if the server demands it, also after a restart, and applications read the copies', async () => {
    const observed = driverAt('/site', app);
    await found(observed, 'stock');
    const before = await writeCopy(observed, 'orders');
    await restart([jaas, provider, required]);
    await zkCli(zookeeper.address, registration('/site', 'billing', acl), [jaas]);
    await found(observed, 'billing');
    const after = await writeCopy(observed, 'payments');
    const output = await zkCli(
      zookeeper.address,
      [`get /site${before}`, `get /site${after}`],
      [jaas],
    );
    expect(output.match(/"address":"10\.9\.0\.7"/g)).toHaveLength(2);
    expect(JSON.stringify(observed.conditions)).not.toContain('refused-rights');
    expect(observed.removed).toEqual([]);
  });

  it.each([
    { name: 'latin', password: 'pä,ß' },
    { name: 'wide', password: '密码' },
  ])('accepts the password $password', async (account) => {
    const observed = driverAt('', account, 'sasl');
    await expect.poll(() => observed.condition, { timeout: limitMs }).toBe('answering');
  });

  it('says what is wrong with a login', async () => {
    const wrong = /refuses the SASL login of '\w+': the account or the password is wrong/;
    expect(await refusalOf(driverAt('/site', { ...app, password: 'mistyped' }))).toMatch(wrong);
    expect(
      await refusalOf(driverAt('/site', { name: 'nobody', password: 'other' }, 'sasl')),
    ).toMatch(wrong);
    expect(await refusalOf(driverAt('/site'))).toMatch(
      /set registry.credentials.*login is required/,
    );
  });

  it('uses sasl: ACLs at a server that does not demand SASL, and keeps others out', async () => {
    await restart([jaas, provider]);
    expect(await refusalOf(driverAt('/site', app))).toContain('authScheme to sasl');
    expect(await refusalOf(driverAt('/site', { ...app, password: 'mistyped' }, 'sasl'))).toContain(
      'password is wrong',
    );
    const observed = driverAt('/site', app, 'sasl');
    await found(observed, 'stock');
    const path = `/site${await writeCopy(observed, 'mail')}`;
    const commands = [
      `get ${path}`,
      `getAcl ${path}`,
      'addauth digest app:secret',
      ...registration('/site', 'old', 'auth::cdrwa'),
    ];
    const output = await zkCli(zookeeper.address, commands, [jaas]);
    expect(output).toContain('10.9.0.7');
    expect(output).not.toMatch(/'digest|'world/);
    expect(await zkCli(zookeeper.address, [`get ${path}`])).toMatch(
      /Insufficient permission|not valid/,
    );
    await found(driverAt('/site', app, 'both'), 'old');
  });

  it('goes on with a watch for each node if the server loses its recursive watches', async () => {
    await restart([jaas, provider, required]);
    const observed = driverAt('/site', app);
    await found(observed, 'stock');
    await restart([jaas, provider, required, optimizedWatches]);
    const watching = () => observed.driver.facts().findings.watching;
    await expect.poll(watching, { timeout: limitMs }).toBe('a watch for each node');
    await observed.untilCondition('answering');
    const path = await writeCopy(observed, 'search');
    const commands = [...registration('/site', 'late', acl), `get /site${path}`];
    expect(await zkCli(zookeeper.address, commands, [jaas])).toContain('10.9.0.7');
    await found(observed, 'late');
    expect(observed.removed).toEqual([]);
  });

  it('names Kerberos as unsupported, and notices a server without SASL', async () => {
    // A server that only accepts logins starts without a KDC, and without keys.
    const keytab = join(folder, 'empty.keytab');
    writeFileSync(keytab, Buffer.from([5, 2]));
    const kerberos = jaasFlag(
      'kerberos.conf',
      `Server { com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true keyTab="${keytab}"
         storeKey=true isInitiator=false doNotPrompt=true principal="zookeeper/localhost@EXAMPLE.TEST"; };`,
    );
    await restart([kerberos, provider, required]);
    expect(await refusalOf(driverAt('/site', app))).toContain(
      'Kerberos (GSSAPI), which is not supported',
    );
    await restart([]);
    expect(await refusalOf(driverAt('/site', app, 'sasl'))).toContain('it has no SASL');
  });
});
