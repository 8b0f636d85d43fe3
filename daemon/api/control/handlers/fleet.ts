// Requests about the managers of this site, and to the sites that it manages.

import { requests } from '../../../../proto/control/requests.ts';
import { suffices } from '../../../../proto/control/roles.ts';
import { SyncerError } from '../../../../proto/errors.ts';
import type { ControlServiceServer } from '../../../../proto/gen/syncer/control/v1/control.ts';
import { because } from '../../../model/reason.ts';
import { sleep } from '../../../support/clock.ts';
import type { Fleet } from '../fleet/fleet.ts';
import type { ControlBackend } from '../ports.ts';
import { methodAt, refusal, type Serve } from '../serve.ts';
import { audit, auditRestriction } from './audit.ts';

/** The reports of many sites about one event go out together. */
const minIntervalMs = 250;

export function fleetHandlers(
  backend: Pick<ControlBackend, 'identity' | 'audit' | 'clock' | 'fleet'>,
  serve: Serve,
) {
  const { fleet, clock, identity } = backend;
  const inPool = (): Fleet => {
    if (fleet === undefined) throw new SyncerError('manage.no-pool');
    return fleet;
  };
  return {
    listManagers: serve.unary(() => ({ managers: fleet?.managers.list() ?? [] })),
    allowManager: serve.unary((request, _signal, by) => {
      const manager = inPool().managers.allow(request, by);
      const { site, role, dryRun } = request;
      if (!dryRun)
        audit(backend, by, 'manager-allowed', because('manager-allowed', { site, role }));
      return manager;
    }),
    revokeManager: serve.unary(async ({ site }, _signal, by) => {
      const reason = because('manager-revoked', { site });
      await auditRestriction(backend, by, 'manager-revoked', reason, () =>
        inPool().managers.revoke(site, by),
      );
      return {};
    }),
    watchManagedSites: serve.stream(async function* (_request, signal) {
      let change = Promise.withResolvers<undefined>();
      const wake = (): void => change.resolve(undefined);
      const stop = fleet?.sites.onChange(wake);
      signal.addEventListener('abort', wake);
      try {
        while (!signal.aborted) {
          change = Promise.withResolvers();
          const sites = fleet?.sites.list() ?? [];
          const names =
            fleet?.unheard.list().filter((one) => !sites.some(({ name }) => name === one)) ?? [];
          yield { nowMs: clock.nowMs(), sites, ...(names.length > 0 && { unheard: { names } }) };
          await Promise.allSettled([change.promise, sleep(clock, minIntervalMs, signal)]);
        }
      } finally {
        signal.removeEventListener('abort', wake);
        stop?.();
      }
    }),
    forward: serve.stream(async function* (request, signal, _inTurn, by) {
      const method = methodAt(request.path);
      const { role } = requests[method];
      if (!suffices(by.role, role)) throw refusal(by, role, identity.node);
      for await (const response of inPool().forwarder.send(method, request, by, signal)) {
        yield { response };
      }
    }),
  } satisfies Partial<ControlServiceServer>;
}
