// Consumers read the contracts of a service once, with its first instance. So contracts must be there first, and a
// contract replaced at its origin is replaced elsewhere, too, even if somebody depends on the old one.

import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Service } from '../../daemon/model/service.ts';
import { sampleInstance, sampleService } from '../contract/native-application.ts';
import { serviceCenterNative } from '../contract/servicecenter-native.ts';
import { startSites, type Sites } from './sites.ts';

let sites: Sites;
beforeAll(async () => {
  sites = await startSites('lab', 2);
}, 120_000);
afterAll(() => sites.close());

const schemasOf = (version: string, ids: readonly string[]): Service['schemas'] =>
  ids.map((id) => ({ id, summary: version, text: `${version} ${id}` }));

it.each(['development', 'production'])(
  'replaces a contract before the new instance arrives, in %s',
  async (environment) => {
    const [home, away] = sites.all.map(({ registry }) => registry.url) as [string, string];
    const [provider, consumer] = [serviceCenterNative(home), serviceCenterNative(away)];
    const read = async (
      url: string,
      path: string,
      headers = {},
    ): Promise<Record<string, unknown>> => {
      const answer = await fetch(`${url}/v4/default/registry${path}`, { headers });
      return answer.ok ? ((await answer.json()) as Record<string, unknown>) : {};
    };
    /** The contracts that are there as soon as `endpoint` appears. */
    const textsWith = async (serviceId: string, endpoint: string): Promise<unknown[]> => {
      for (;;) {
        const { instances = [] } = await read(
          away,
          `/microservices/${serviceId}/instances?noCache=1`,
        );
        const there = instances as { endpoints: string[] }[];
        if (there.some(({ endpoints }) => endpoints.includes(endpoint))) break;
      }
      const { schemas } = await read(
        away,
        `/microservices/${serviceId}/schemas?withSchema=1&noCache=1`,
      );
      return (schemas as { schema?: string }[]).map(({ schema }) => schema).sort();
    };

    const first = sampleService({ environment, schemas: schemasOf('old', ['a', 'b', 'c']) });
    const old = await provider.registerService(first);
    const instance = sampleInstance();
    await provider.registerInstance(old, instance);
    expect(await textsWith(old.serviceId, instance.endpoints[0]!)).toEqual([
      'old a',
      'old b',
      'old c',
    ]);

    const { serviceId } = await consumer.registerService(
      sampleService({ environment, schemas: [] }),
    );
    const query = `appId=${first.app}&serviceName=${first.name}&version=0.0.0%2B&env=${environment}`;
    await read(away, `/instances?${query}`, { 'x-consumerid': serviceId });

    const path = `${home}/v4/default/registry/microservices/${old.serviceId}?force=1`;
    expect((await fetch(path, { method: 'DELETE' })).ok).toBe(true);
    await provider.registerService({ ...first, schemas: schemasOf('new', ['b', 'd']) });
    const next = sampleInstance();
    await provider.registerInstance(old, next);
    expect(await textsWith(old.serviceId, next.endpoints[0]!)).toEqual(['new b', 'new d']);
  },
);
