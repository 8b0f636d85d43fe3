// Decides about notifications: only for problems that last, once per cause, and withdrawn when the cause is gone.

import type { Condition } from '../../proto/gen/syncer/control/v1/control.ts';
import type { DaemonProcess } from '../../proto/ipc/contract.ts';
import type { Settings } from '../../proto/ipc/settings.ts';
import { causeKey } from '../../proto/status/causes.ts';
import { factsOf } from '../../proto/status/conditions.ts';

export type Category = keyof Settings['notifications'];

/** Something worth telling, by its cause. */
export interface Cause {
  /** One notification a key. */
  readonly key: string;
  readonly category: Category;
  /** All of one kind, whichever sites they are about. Empty for the daemon's process. */
  readonly conditions: readonly Condition[];
}

/** How long a problem must last. A lower value also reports short hiccups. */
const lastsMs = 10_000;
/** Sites of one outage fall silent one after the other. The notification waits for them, but no longer than this. */
const gathersMs = 45_000;
/** A notification is replaced when other sites are affected, once they have been the same for this long. */
const replacesMs = 60_000;

/** Returns `undefined` for a condition that is not worth a notification. */
function categoryOf(condition: Condition): Category | undefined {
  const { badge, notice = 'registry' } = factsOf(condition);
  // A request is no fault, but it waits for a person here.
  return condition.severity !== 'info' || badge === 'requested' ? notice : undefined;
}

/** Why a daemon does not work although nobody has stopped it with this program. */
const unordered: ReadonlySet<string> = new Set([
  'ended',
  'attached-ended',
  'silent',
  'service-stopped',
]);

/** Returns the causes there are now. */
export function causesOf(
  process: DaemonProcess,
  conditions: readonly Condition[],
): readonly Cause[] {
  const isDown = process.state === 'failed' || unordered.has(process.reason);
  const causes: Cause[] = isDown ? [{ key: 'process', category: 'daemon', conditions: [] }] : [];
  for (const [key, same] of Map.groupBy(conditions, causeKey)) {
    const category = same[0] && categoryOf(same[0]);
    if (category !== undefined) causes.push({ key, category, conditions: same });
  }
  return causes;
}

/** What to do with notifications. */
export interface Notices {
  readonly show: readonly Cause[];
  readonly close: readonly string[];
  /** When to check again, milliseconds from now; `undefined`: at the next change. */
  readonly retryIntervalMs: number | undefined;
}

export interface NoticePolicy {
  /** Takes the causes of now. `quiet`: the window is being looked at, nothing needs to pop up. */
  update(
    causes: readonly Cause[],
    wanted: Settings['notifications'],
    quiet: boolean,
    nowMs: number,
  ): Notices;
}

/** A cause while it lasts. */
interface Followed {
  readonly startMs: number;
  /** What it is about now, and since when. */
  subjects: string;
  changedMs: number;
  /** What it was about when the person was notified. */
  notified?: string;
}

export function createNoticePolicy(): NoticePolicy {
  const followed = new Map<string, Followed>();
  return {
    update(causes, wanted, quiet, nowMs) {
      const close: string[] = [];
      for (const [key, { notified }] of followed) {
        if (causes.some((cause) => cause.key === key)) continue;
        followed.delete(key);
        if (notified !== undefined) close.push(key);
      }
      const show: Cause[] = [];
      let retryIntervalMs: number | undefined;
      for (const cause of causes) {
        const { key, category, conditions } = cause;
        const subjects = JSON.stringify(conditions.map(({ subject }) => subject).sort());
        const known = followed.get(key) ?? { startMs: nowMs, subjects, changedMs: nowMs };
        followed.set(key, known);
        if (known.subjects !== subjects) Object.assign(known, { subjects, changedMs: nowMs });
        if (known.notified === subjects || !wanted[category]) continue;
        const leftMs = dueMsOf(known) - nowMs;
        if (leftMs > 0) {
          retryIntervalMs = Math.min(retryIntervalMs ?? leftMs, leftMs);
          continue;
        }
        if (known.notified !== undefined) close.push(key);
        known.notified = subjects;
        // The person has already seen it in the window.
        if (!quiet) show.push(cause);
      }
      return { show, close, retryIntervalMs };
    },
  };
}

function dueMsOf({ startMs, changedMs, notified }: Followed): number {
  if (notified !== undefined) return changedMs + replacesMs;
  return Math.min(changedMs + lastsMs, startMs + gathersMs);
}
