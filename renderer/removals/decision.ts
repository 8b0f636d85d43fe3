// What the page of removals lets a person decide.

import type { Subject } from '../../proto/actions/held.ts';
import type { HeldCopy, HeldService } from '../../proto/gen/syncer/control/v1/held.ts';

export function keyOf({ cluster, originServiceId }: HeldService): string {
  return `${cluster}\n${originServiceId}`;
}

export function copySubject({ id, service, isLast, cluster, decision }: HeldCopy): Subject {
  const losers = isLast ? [service] : [];
  return {
    origins: [cluster],
    selections: [{ ids: [id] }],
    count: 1,
    withKept: decision === 'keep',
    losing: losers.length,
    losers,
  };
}

/** What the buttons of the page do. */
export interface Decisions {
  /** Without a duration: until the site lists the instances again. */
  readonly keep: (subject: Subject, durationMs?: number) => void;
  /** Asks for the confirmation. `subject` is reactive, so that the dialog follows what happens meanwhile. */
  readonly remove: (subject: () => Subject | undefined) => void;
}
