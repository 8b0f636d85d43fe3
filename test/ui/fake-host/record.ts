// The audit log and the log of a scenario, as their stores would give them.

import type { LogSource } from '../../../proto/log/log-ring.ts';
import type { AuditLog } from '../../../daemon/store/ports.ts';
import { every } from '../../../daemon/support/clock.ts';
import type { Situation } from './situation.ts';
import { makeLogLine } from './story.ts';

export function auditOf({ activity }: Situation): AuditLog {
  return {
    append: (entry) => void activity.unshift(entry),
    read: async ({ beforeMs = Infinity, limit, ...wanted }) =>
      activity
        .filter(({ timeMs }) => timeMs < beforeMs)
        .filter((entry) =>
          (['cluster', 'service', 'instance', 'action'] as const).every(
            (field) => wanted[field] === undefined || wanted[field] === entry[field],
          ),
        )
        .slice(0, limit),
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
