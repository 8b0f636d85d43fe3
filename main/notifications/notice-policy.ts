// Decides about notifications: only for problems that last, once per cause, and withdrawn when the cause is gone.

import type { Condition } from '../../proto/gen/syncer/control/v1/control.ts';
import type { DaemonProcess } from '../../proto/ipc/contract.ts';
import type { Settings } from '../../proto/ipc/settings.ts';

export type Category = keyof Settings['notifications'];

/** Something worth telling, by its cause. */
export interface Cause {
  /** One notification a key. */
  readonly key: string;
  readonly category: Category;
  /** Absent: the daemon's process. */
  readonly condition?: Condition;
}

/** How long a problem must last. A lower value also reports short hiccups. */
const lastsMs = 10_000;

/** Returns the category of a condition of proto/health.ts; `undefined`: not for a notification. */
function categoryOf({ code, severity }: Condition): Category | undefined {
  if (severity !== 'warning' && severity !== 'error') return undefined;
  if (code === 'held-removals') return 'held';
  if (/^(?:peer|join|pool|name|clock|replica|no-peers)\b/.test(code)) return 'peers';
  return 'registry';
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
  const causes: Cause[] = isDown ? [{ key: 'process', category: 'daemon' }] : [];
  for (const condition of conditions) {
    const category = categoryOf(condition);
    if (category === undefined) continue;
    causes.push({ key: `${condition.code}/${condition.subject}`, category, condition });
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

export function createNoticePolicy(): NoticePolicy {
  const since = new Map<string, number>();
  const notified = new Set<string>();
  return {
    update(causes, wanted, quiet, nowMs) {
      const keys = new Set(causes.map(({ key }) => key));
      for (const key of since.keys()) if (!keys.has(key)) since.delete(key);
      const close = [...notified].filter((key) => !keys.has(key));
      for (const key of close) notified.delete(key);
      const show: Cause[] = [];
      let retryIntervalMs: number | undefined;
      for (const cause of causes) {
        const { key, category } = cause;
        const startMs = since.get(key) ?? nowMs;
        since.set(key, startMs);
        if (notified.has(key) || !wanted[category]) continue;
        const leftMs = startMs + lastsMs - nowMs;
        if (leftMs > 0) retryIntervalMs = Math.min(retryIntervalMs ?? leftMs, leftMs);
        else {
          notified.add(key);
          // The person has already seen it in the window.
          if (!quiet) show.push(cause);
        }
      }
      return { show, close, retryIntervalMs };
    },
  };
}
