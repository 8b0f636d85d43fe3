// The audit log and the log of a scenario, as their stores would give them.

import type { LogSource } from '../../../proto/log/log-ring.ts';
import { matchesFilter } from '../../../daemon/store/audit-filter.ts';
import type { AuditLog } from '../../../daemon/store/ports.ts';
import { every } from '../../../daemon/support/clock.ts';
import type { Situation } from './situation.ts';
import { makeLogLine } from './story.ts';

export function auditOf({ activity }: Situation): AuditLog {
  return {
    append: (entry) => void activity.unshift(entry),
    read: async (filter) =>
      activity.filter((entry) => matchesFilter(entry, filter)).slice(0, filter.limit),
  };
}

/** A new line comes every second, unless the clock stands still. */
export function logsOf({ clock, startMs }: Situation): LogSource {
  const stored = 120;
  return {
    recent: () =>
      Array.from({ length: stored }, (_, at) => makeLogLine(at, startMs - (stored - at) * 900)),
    onLine(listener) {
      let at = stored;
      const timer = every(clock, 1_000, () => {
        if (clock.nowMs() > startMs) listener(makeLogLine(at++, clock.nowMs()));
      });
      return () => timer.cancel();
    },
  };
}
