// Access to a real ZooKeeper: TLS with a client certificate, a root folder, nodes that belong to a user, sessions
// and quotas.

import { readFileSync, writeFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { RegistryAccess } from '../../../daemon/registry/access.ts';
import { createDriver } from '../../../daemon/registry/catalog/drivers.ts';
import { ZooKeeperClient } from '../../../daemon/registry/drivers/zookeeper/client/client.ts';
import type { Acl } from '../../../daemon/registry/drivers/zookeeper/client/protocol.ts';
import type { Instance } from '../../../daemon/model/service.ts';
import { stampInstance } from '../../../daemon/model/stamp.ts';
import { systemClock } from '../../../daemon/support/clock.ts';
import { silentLogger } from '../../../daemon/support/logger.ts';
import { systemRandom } from '../../../daemon/support/random.ts';
import {
  failureCode,
  sampleInstance,
  sampleService,
  value,
} from '../../contract/native-application.ts';
import { observe } from '../../contract/observed-driver.ts';
import { testAuthority } from '../../support/certificates.ts';
import { freePort } from '../../support/free-port.ts';
import { skipNote } from '../../support/missing.ts';
import { zookeeperMissing } from '../servers/servers.ts';
import { zookeeperNative } from './zookeeper-native.ts';
import { startZooKeeper, zkCli } from './zookeeper-server.ts';

const skipped = skipNote(zookeeperMissing);
const limitMs = 60_000;
const soon = (): AbortSignal => AbortSignal.timeout(limitMs);

const driverAt = (registry: Partial<RegistryAccess> & Pick<RegistryAccess, 'addresses'>) => {
  const given = { registry: { cluster: 'north', pollMinMs: 100, ...registry } };
  const environment = { clock: systemClock, random: systemRandom, logger: silentLogger };
  const observed = observe(createDriver('zookeeper', given, environment), { known: 0 });
  onTestFinished(() => observed.stop());
  return observed;
};
const copyFor = (serviceId: string, change: Partial<Instance> = {}) => {
  const base = sampleInstance(change);
  const origin = { originCluster: 'south', originService: 's', originInstance: 'i', epoch: 1 };
  return { ...base, serviceId, properties: stampInstance(base.properties, origin, undefined) };
};

describe.skipIf(skipped !== '')(`access to a ZooKeeper${skipped}`, () => {
  it('names other content outside its root folder, and rejects without a server', async () => {
    const zookeeper = await startZooKeeper();
    onTestFinished(() => zookeeper.close());
    const servers = `127.0.0.1:${zookeeper.port}`;
    const application = new ZooKeeperClient({ servers });
    onTestFinished(() => application.close());
    const data = Buffer.alloc(0);
    await application.write({ kind: 'create', path: '/site', data });
    const { otherContent } = driverAt({ addresses: [`http://${servers}/site`] }).driver.builtIn!;
    expect(await otherContent(soon())).toEqual([]);
    await application.write({ kind: 'create', path: '/controller', data, mode: 'ephemeral' });
    expect(await otherContent(soon())).toEqual([{ kind: 'instances', name: '/controller' }]);
    await zookeeper.close();
    await expect(otherContent(soon())).rejects.toThrow(Error);
  });

  it('uses TLS with a client certificate, and reports why a connection fails', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'zookeeper-tls-'));
    onTestFinished(() => rm(directory, { recursive: true, force: true }));
    const authority = testAuthority(directory, 'test authority', 'rsa');
    const server = authority.issue('server', ['IP:127.0.0.1']);
    const client = authority.issue('client', ['DNS:syncer']);
    const port = await freePort();
    const store = join(directory, 'server-with-key.pem');
    const text = (file: string): string => readFileSync(file, 'utf8');
    writeFileSync(store, text(server.certFile) + text(server.keyFile));
    const zookeeper = await startZooKeeper({
      flags: ['-Dzookeeper.serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory'],
      settings: [
        ...[`secureClientPort=${port}`, 'secureClientPortAddress=127.0.0.1'],
        ...[`ssl.keyStore.location=${store}`, 'ssl.keyStore.type=PEM'],
        ...[`ssl.trustStore.location=${authority.caFile}`, 'ssl.trustStore.type=PEM'],
      ],
    });
    onTestFinished(() => zookeeper.close());
    const addresses = [`https://127.0.0.1:${port}`];
    const ca = text(authority.caFile);
    const tls = { ca, cert: text(client.certFile), key: text(client.keyFile) };
    await driverAt({ addresses, tls }).untilCondition('answering', limitMs);
    await driverAt({ addresses, tls: { ca } }).untilCondition('unreachable', limitMs);
    const { ca: _ca, ...stranger } = tls;
    const strange = driverAt({ addresses, tls: stranger });
    await strange.untilCondition('unreachable', limitMs);
    expect(strange.conditions.at(-1)).toMatchObject({ detail: expect.stringMatching(/TLS.*cert/) });
  });

  it('writes below its root folder with the same access rights, and reports missing rights', async () => {
    const zookeeper = await startZooKeeper();
    onTestFinished(() => zookeeper.close());
    const auth = [{ scheme: 'digest', id: 'dubbo:secret' }];
    const owner = new ZooKeeperClient({ servers: zookeeper.address, auth });
    onTestFinished(() => owner.close());
    await owner.connected(soon());
    const acl: readonly Acl[] = [{ permissions: 31, scheme: 'auth', id: '' }];
    for (const path of ['/site', '/site/services']) {
      await owner.write({ kind: 'create', path, data: Buffer.alloc(0), acl });
    }

    const addresses = [`http://${zookeeper.address}/site`];
    const service = sampleService();
    const stranger = driverAt({ addresses });
    await stranger.untilCondition('refused-rights', limitMs);
    expect(stranger.conditions.at(-1)).toMatchObject({
      detail: expect.stringContaining('registry.credentials'),
    });
    const credentials = { name: 'dubbo', password: 'secret' };
    const friend = driverAt({ addresses, credentials });
    await friend.untilCondition('answering', limitMs);
    const made = await friend.driver.ensureService(service, 'south', soon());
    if (!made.ok) throw new Error(made.failure.detail);
    const copy = copyFor(made.value.serviceId);
    expect(failureCode(await friend.driver.putInstance(service, copy, soon()))).toBe('ok');
    const path = `/site/services/${service.name}/syncer-copy-${copy.instanceId}`;
    expect((await owner.get(path)).data.length).toBeGreaterThan(100);
    const nobody = new ZooKeeperClient({ servers: zookeeper.address });
    onTestFinished(() => nobody.close());
    await nobody.connected(soon());
    await expect(nobody.get(path)).rejects.toThrow(/no rights/);
  });

  it('reads everything else if a node belongs to another user', async () => {
    const zookeeper = await startZooKeeper();
    onTestFinished(() => zookeeper.close());
    const owner = new ZooKeeperClient({
      servers: zookeeper.address,
      auth: [{ scheme: 'digest', id: 'other:secret' }],
    });
    onTestFinished(() => owner.close());
    await owner.connected(soon());
    const data = Buffer.alloc(0);
    await owner.write({ kind: 'create', path: '/services', data });
    const acl: readonly Acl[] = [{ permissions: 31, scheme: 'auth', id: '' }];
    await owner.write({ kind: 'create', path: '/services/secret', data, acl });
    const observed = driverAt({ addresses: [`http://${zookeeper.address}`] });
    await observed.untilCondition('answering', limitMs);
    expect(observed.driver.facts().findings).toMatchObject({ 'not-readable': '1' });
  });

  it('replaces a container of Dubbo by a folder that stays', async () => {
    const zookeeper = await startZooKeeper();
    onTestFinished(() => zookeeper.close());
    const client = new ZooKeeperClient({ servers: zookeeper.address });
    onTestFinished(() => client.close());
    await client.connected(soon());
    const providers = '/dubbo/com.example.Api/providers';
    const folder = { kind: 'create', data: Buffer.alloc(0), mode: 'container' } as const;
    await client.write(
      { ...folder, path: '/dubbo' },
      { ...folder, path: '/dubbo/com.example.Api' },
      { ...folder, path: providers },
    );
    const observed = driverAt({ addresses: [`http://${zookeeper.address}`] });
    await observed.untilCondition('answering', limitMs);
    const { driver } = observed;
    const service = sampleService({ name: 'com.example.Api' });
    const made = await driver.ensureService(service, 'south', soon());
    if (!made.ok) throw new Error(made.failure.detail);
    const { serviceId } = made.value;
    const copy = copyFor(serviceId, {
      endpoints: ['dubbo://10.0.0.5:20880'],
      properties: { side: 'provider', interface: 'com.example.Api' },
    });
    expect(failureCode(await driver.putInstance(service, copy, soon()))).toBe('ok');
    expect(await client.children(providers)).toHaveLength(1);
    const ref = { ...service, serviceId, instanceId: copy.instanceId };
    expect(failureCode(await driver.removeInstance(ref, 'south', soon()))).toBe('ok');
    const content = async (): Promise<string> => (await client.get(providers)).data.toString();
    await expect.poll(content, { timeout: limitMs }).toBe('syncer');
  });
});

/** Starts a server with a driver, and a service that applications of java-chassis provide. */
async function sharedService(flags: readonly string[] = []) {
  const zookeeper = await startZooKeeper({ flags });
  onTestFinished(() => zookeeper.close());
  const native = zookeeperNative(zookeeper.address);
  onTestFinished(() => native.close());
  const service = sampleService();
  const ref = await native.registerService(service);
  const observed = driverAt({ addresses: [`http://${zookeeper.address}`] });
  await observed.until(() => observed.service(ref), limitMs);
  return {
    address: zookeeper.address,
    observed,
    ids: async () => (await native.instanceIds(ref)).toSorted(),
    putCopy: (instanceId: string) =>
      observed.driver.putInstance(service, copyFor(ref.serviceId, { instanceId }), soon()),
    /** Nobody renews its session. */
    register(instanceId: string, interval = 150) {
      const healthCheck = { mode: 'push', port: 0, interval, times: 2, url: '' } as const;
      return native.registerInstance(ref, sampleInstance({ instanceId, healthCheck }));
    },
  };
}

describe.skipIf(skipped !== '')(`applications beside copies at a ZooKeeper${skipped}`, () => {
  it('keep their nodes exactly as long as their own session lasts', async () => {
    const { observed, ids, putCopy, register } = await sharedService();
    await register('lasting');
    value(await putCopy('copy'));
    await register('expiring', 1);
    await expect.poll(ids, { timeout: limitMs }).toEqual(['copy', 'lasting']);
    await observed.stop();
    expect(await ids()).toEqual(['copy', 'lasting']);
  });

  it('share a hard quota with them, and lose no node when it is full', async () => {
    const { address, ids, putCopy, register } = await sharedService([
      '-Dzookeeper.enforceQuota=true',
    ]);
    await register('first');
    const counted = await zkCli(address, ['getAllChildrenNumber /servicecomb']);
    // The quota counts the folder itself too. It leaves room for one more node.
    const limit = Number(/^\d+$/m.exec(counted)?.[0]) + 2;
    await zkCli(address, [`setquota -N ${limit} /servicecomb`]);
    value(await putCopy('copy'));
    expect(failureCode(await putCopy('surplus'))).toBe('quota');
    await expect(register('second')).rejects.toThrow('quota exceeded');
    expect(await ids()).toEqual(['copy', 'first']);
  });
});
