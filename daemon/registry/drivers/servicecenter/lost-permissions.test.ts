// A 2.x lists only the services that the labels of a role include. All others look deleted.

import { expect, it } from 'vitest';
import type { RegistryCondition, RegistryMemory } from '../../driver.ts';
import { driverWith, ok, refused } from './driver.fixture.ts';

/** Runs a syncer at a registry with the services `a` and `b`, which have one instance each. */
function start(memory?: RegistryMemory, domains = ['default']) {
  const services = new Set(['a', 'b']);
  const hidden = new Set<string>();
  const asked: string[] = [];
  const content = { rev: '1' };
  const changed: string[] = [];
  const { clock, driver } = driverWith(
    ({ path, body, domain }) => {
      if (path.endsWith('/version')) return ok({ version: '2.2.0' });
      if (path.endsWith('/microservices?noCache=1')) {
        const listed = [...services].filter((id) => domain !== 'default' || !hidden.has(id));
        return ok({ services: listed.map((id) => ({ serviceId: id, serviceName: id })) });
      }
      if (path.endsWith('/rules')) return refused(404);
      const [, id] = /\/microservices\/([^/?]+)/.exec(path) ?? [];
      if (id !== undefined) {
        if (!path.includes('/tags')) asked.push(id);
        if (!services.has(id)) return refused(400, '400012');
        if (domain === 'default' && hidden.has(id)) return refused(403, '403205');
        return ok({ service: { serviceId: id, serviceName: id } });
      }
      if (!path.endsWith('?type=query') || body === '{}') return refused(403, '403205');
      const { services: names } = JSON.parse(String(body)) as {
        services: { service: { serviceName: string } }[];
      };
      const updated = names.map(({ service: { serviceName: serviceId } }, index) => ({
        index,
        rev: content.rev,
        instances: [{ serviceId, instanceId: '1', properties: content }],
      }));
      return ok({ services: { updated } });
    },
    {
      credentials: { token: 'narrow' },
      tenants: domains.map((domain) => ({ domain, projects: ['default'] })),
    },
  );
  let condition: RegistryCondition | undefined;
  const removed: string[] = [];
  driver.start(
    {
      condition: (now) => void (condition = now),
      changed({ instances, removedInstances, removedServices }) {
        changed.push(...instances.map(({ serviceId }) => serviceId));
        removed.push(...[...removedInstances, ...removedServices].map((ref) => ref.serviceId));
      },
    },
    memory,
  );
  const stateAfter = async (ms: number): Promise<unknown> => {
    await clock.advanceAsync(ms);
    return condition?.state === 'unknown' ? condition.reason : condition?.state;
  };
  return { services, hidden, asked, removed, changed, content, stateAfter };
}

const memory = { known: 4, exported: ['a/1', 'b/1'] };

it('concludes nothing from services that its account may no longer read', async () => {
  const site = start();
  expect(await site.stateAfter(10_000)).toBe('answering');
  site.hidden.add('b');
  expect(await site.stateAfter(300_000)).toBe('refused-rights');
  expect(site.removed).toEqual([]);
});

it('still follows everything else, also in other tenants', async () => {
  const site = start(undefined, ['default', 'shop']);
  await site.stateAfter(10_000);
  site.hidden.add('b');
  await site.stateAfter(60_000);
  site.changed.length = 0;
  site.content.rev = '2';
  expect(await site.stateAfter(1_000)).toBe('refused-rights');
  expect(site.changed.toSorted()).toEqual(['a', 'a', 'b', 'b']);
  site.hidden.delete('b');
  expect(await site.stateAfter(60_000)).toBe('answering');
});

it('concludes nothing if the account lost the right while no syncer was running', async () => {
  const site = start(memory);
  site.hidden.add('b');
  expect(await site.stateAfter(10_000)).toBe('refused-rights');
  site.hidden.delete('b');
  expect(await site.stateAfter(10_000)).toBe('answering');
});

it('asks once about a service that was deleted while no syncer was running', async () => {
  const site = start(memory);
  site.services.delete('b');
  expect(await site.stateAfter(10_000)).toBe('answering');
  expect(site.asked).toEqual(['b']);
});
