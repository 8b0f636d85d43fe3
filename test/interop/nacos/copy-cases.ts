// What differs between the versions of Nacos: the types of copies, their clusters, and what a move finds.

import { expect, it, onTestFinished } from 'vitest';
import type { Instance } from '../../../daemon/model/service.ts';
import { isCopy } from '../../../daemon/registry/drivers/nacos/codec.ts';
import { driver as nacos } from '../../../daemon/registry/drivers/nacos/index.ts';
import { sampleService, value } from '../../contract/native-application.ts';
import { copyUnder, never, runDriver } from '../driver-under-test.ts';
import { callV1, consumedAt, nacosNative } from './nacos-native.ts';
import type { NacosServer } from './nacos-server.ts';

const limit = { timeout: 30_000, interval: 200 };
const types = ['ephemeral', 'persistent'] as const;

export function copyCases(server: () => NacosServer): void {
  async function start(copyType: string) {
    const observed = runDriver(nacos, { addresses: [server().url], pollMinMs: 200, copyType });
    await observed.untilCondition('answering', limit.timeout);
    return observed;
  }

  /** A service whose copies have the server's own address, because Nacos connects to a persistent instance to check it. */
  async function serviceWith(copyType: string, name: string) {
    const { url, port } = server();
    const observed = await start(copyType);
    const { driver } = observed;
    const native = nacosNative(url, 'public', ['default']);
    onTestFinished(() => native.close());
    const service = sampleService({ name, environment: '', app: 'default', version: '0.0.1' });
    const at = (instanceId: string) => ({
      domain: 'default',
      project: 'default',
      serviceId: name,
      instanceId,
    });
    const listed = async () => {
      const read = await native.api.service(
        { project: 'default', group: 'DEFAULT_GROUP', name },
        { isForWrite: true },
      );
      if (!read.ok) throw new Error(JSON.stringify(read.error));
      return read.value;
    };
    return {
      observed,
      async put(instanceId: string, change: Partial<Instance> = {}) {
        const endpoints = [`rest://127.0.0.1:${port}`];
        const copy = copyUnder(name, { instanceId, properties: {}, endpoints, ...change });
        value(await driver.putInstance(service, copy, never));
      },
      renew: async (id: string) =>
        expect(value(await driver.renew([at(id)], never))).toEqual({ missing: [] }),
      remove: async (id: string) => value(await driver.removeInstance(at(id), 'south', never)),
      register: (query: string) => callV1(url, 'POST', `serviceName=${name}&port=${port}&${query}`),
      consumed: () => expect.poll(() => consumedAt(url, `serviceName=${name}`), limit),
      listed: () => expect.poll(listed, limit),
      copies: () => expect.poll(async () => (await listed()).filter(isCopy), limit),
    };
  }

  it.for([
    ['persistent', 'persistent'],
    ['ephemeral', 'persistent'],
    ['persistent', 'ephemeral'],
  ] as const)('renews and removes a copy that was %s, and is to be %s', async ([was, wanted]) => {
    const before = await serviceWith(was, `${was}-${wanted}`);
    await before.put('a');
    await before.consumed().toMatchObject([{ ephemeral: was === 'ephemeral' }]);
    await before.observed.stop();

    const after = await serviceWith(wanted, `${was}-${wanted}`);
    await after.renew('a');
    expect(after.observed.driver.facts().warnings?.map(({ key }) => key) ?? []).not.toContain(
      'reason.nacos-unconverted',
    );
    await after.listed().toMatchObject([{ ephemeral: wanted === 'ephemeral' }]);
    await after.remove('a');
    await after.listed().toEqual([]);
  });

  it.for(types)('leaves nothing of a copy in its former cluster (%s)', async (type) => {
    const service = await serviceWith(type, `clusters-${type}`);
    for (const [cluster, change] of [
      ['DEFAULT', {}],
      ['hidden', { status: 'DOWN' }],
      ['east', { properties: { 'nacos-cluster': 'east' } }],
    ] as const) {
      await service.put('a', change);
      await service.listed().toMatchObject([{ cluster }]);
      await service.consumed().toHaveLength(cluster === 'hidden' ? 0 : 1);
      await service.renew('a');
    }
    await service.remove('a');
    await service.listed().toEqual([]);
  });

  it.for(types)('gives the address of a hidden copy to its successor (%s)', async (type) => {
    const service = await serviceWith(type, `successor-${type}`);
    await service.put('a', { status: 'DOWN' });
    await service.put('b');
    await service.listed().toHaveLength(2);
    await service.remove('a');
    await service.listed().toMatchObject([{ cluster: 'DEFAULT', metadata: { sy: 'b' } }]);
    await service.remove('b');
  });

  it.for(types)(
    'keeps an application that takes the address of a hidden copy (%s)',
    async (type) => {
      const service = await serviceWith(type, `taken-${type}`);
      await service.put('a', { status: 'DOWN' });
      await service.register(`ip=127.0.0.1&weight=7&ephemeral=${type === 'ephemeral'}`);
      // Only a heartbeat shows the application at once.
      if (type === 'persistent') await service.consumed().toHaveLength(1);
      await service.put('a');
      await service.remove('a');
      await service.listed().toMatchObject([{ weight: 7 }]);
    },
  );

  it.for([
    ['per-service', false],
    ['persistent', true],
  ] as const)(
    'writes and removes a copy beside an application (%s, ephemeral: %s)',
    async ([copyType, ephemeral]) => {
      const service = await serviceWith(copyType, `beside-${copyType}`);
      await service.register(`ip=127.0.0.2&ephemeral=${ephemeral}`);
      await service.put('a');
      await service.copies().toHaveLength(1);
      await service.renew('a');
      await service.remove('a');
      await service.listed().toMatchObject([{ ip: '127.0.0.2', ephemeral }]);
    },
  );

  it('does not take a dead persistent instance for an application that has yet to move', async () => {
    const { url, port } = server();
    // Nothing listens there, because the server has bound another address.
    const dead = `serviceName=dead&namespaceId=old&ip=127.0.0.2&port=${port}&healthy=false`;
    const live = `serviceName=live&namespaceId=used&ip=127.0.0.1&port=${port}`;
    for (const query of [dead, live]) {
      await callV1(url, 'POST', `${query}&ephemeral=false`);
      await expect.poll(() => consumedAt(url, query), limit).toHaveLength(1);
    }
    const { driver } = await start('ephemeral');
    const content = await driver.builtIn!.otherContent(never);
    expect(content.filter(({ kind }) => kind === 'instances')).toMatchObject([{ name: 'used' }]);
  });
}
