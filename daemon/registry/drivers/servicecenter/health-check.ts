// The health check of one server. A server without its database still answers from its cache, so one read goes past
// that. The totals come from the cache, and show whether it is stale.

import type { HealthCheck } from '../../servers/health-checks.ts';
import { createApi } from './api.ts';
import type { Client } from './client.ts';
import type { Tenant } from './options.ts';

/** While the servers have different databases (`differ`), neither is the stale one. */
export function createHealthCheck(
  client: Client,
  [tenant = { domain: 'default', project: 'default' }]: readonly Tenant[],
  differ: () => boolean,
): HealthCheck<string> {
  return async (address) => {
    const api = createApi({
      ...client,
      call: (call) => client.call({ ...call, address, use: 'check' }),
    });
    const stored = await api.service(tenant, 'syncer-health-check', true);
    if (!stored.ok) return stored;
    const totals = differ() ? undefined : await api.statistics(tenant);
    // The account may lack the right to read them.
    if (totals?.ok !== true) return { ok: true, value: {} };
    return { ok: true, value: { size: totals.value.services + totals.value.instances } };
  };
}
