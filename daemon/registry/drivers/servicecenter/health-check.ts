// The health check of one server. A server without its database still answers from its cache, so one read goes past
// that. The totals come from the cache, and show whether it is stale.

import type { HealthCheck } from '../../servers/health-checks.ts';
import { codes, createApi, isRefusal } from './api.ts';
import type { Client } from './client.ts';
import type { Tenant } from './options.ts';

/** By its key. For an unknown id, a 2.x with logins answers 401, and only a list of all services shows what that means. */
const missingService =
  'type=microservice&appId=default&serviceName=syncer-health-check&version=0.0.1&noCache=1';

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
    const stored = await api.raw(tenant, 'GET', `/registry/existence?${missingService}`);
    // An account that may use only some services is refused this one.
    const isSound = (code: string): boolean => isRefusal(stored, code);
    if (stored.kind !== 'ok' && ![codes.serviceGone, codes.noPermission].some(isSound)) {
      return { ok: false, error: stored };
    }
    const totals = differ() ? undefined : await api.statistics(tenant);
    // The account may lack the right to read them.
    if (totals?.ok !== true) return { ok: true, value: {} };
    return { ok: true, value: { size: totals.value.services + totals.value.instances } };
  };
}
