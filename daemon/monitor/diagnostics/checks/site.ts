// Checks that no other site uses our name or our registry, and that this one is not locked out of its pool.

import { nameConflict, sameRegistry } from '../../health/pool-conditions.ts';
import { selfReplication } from '../../health/sync-conditions.ts';
import { waitingFacts } from '../../../mesh/waiting-facts.ts';
import { fail, ok, skipped, type Check } from '../check.ts';

export const site: Check = {
  id: 'site',
  async run({ running, closedMarkers, etcd }) {
    if (closedMarkers !== undefined) {
      return fail(
        'health.text.pool-waiting',
        'health.remedy.pool-waiting',
        waitingFacts(closedMarkers, etcd !== undefined && etcd.isOfSingle !== true),
      );
    }
    if (running === undefined) return skipped('doctor.text.needs-daemon');
    const { cluster } = running.sync;
    const { conflicts, sharedRegistries = [] } = running.pool ?? { conflicts: [] };
    const replication = selfReplication(running.sync.registry);
    const [found] = [
      ...conflicts.map(nameConflict),
      ...sharedRegistries
        .filter(({ beside }) => beside === cluster && replication === undefined)
        .map((shared) => sameRegistry(shared, cluster)),
    ];
    if (found === undefined && replication !== undefined) {
      return { status: 'warn', text: replication.text, remedy: replication.remedy };
    }
    if (found === undefined) return ok('doctor.text.site', { cluster });
    return { status: 'fail', text: found.text, remedy: found.remedy };
  },
};
