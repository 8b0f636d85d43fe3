// Reads the registry. Replace the request with that of your registry, and convert its answer to the common model.

import {
  listOf,
  objectOf,
  type HttpClient,
  type Instance,
  type Service,
  type Source,
} from '@servicecenter-syncer/driver-kit';

export function createSource(http: HttpClient): Source {
  return {
    // The registry stores services, and each of our writes should be read back soon.
    traits: { realServices: true, readsAfterWrite: true },

    async list(_read, output) {
      const all = await http.json({ method: 'GET', path: '/all' }, decodeAll);
      if (!all.ok) return all;
      const { services, instances } = all.value;
      output.emit({
        services,
        serviceIds: new Set(services.map(({ serviceId }) => serviceId)),
        entries: instances.map((instance) => ({ instance })),
        complete: true,
      });
      return { ok: true, coverage: 'all' };
    },

    status: () => ({ address: http.address }),
    facts: () => ({ version: 'unknown', findings: {} }),
  };
}

/** Fails the read if a list is missing. Taking it for empty would remove the instances at all other sites. */
function decodeAll(body: unknown) {
  const { services, instances } = objectOf(body, 'the answer');
  return {
    services: listOf(services, 'services') as readonly Service[],
    instances: listOf(instances, 'instances') as readonly Instance[],
  };
}
