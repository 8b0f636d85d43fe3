// Decides about notifications: only for problems that last, once per cause, and withdrawn when the cause is gone.

import {
  State,
  type Condition,
  type ManagedSite,
} from '../../proto/gen/syncer/control/v1/control.ts';
import type { DaemonProcess } from '../../proto/ipc/contract.ts';
import type { Settings } from '../../proto/ipc/settings.ts';
import { factsOf } from '../../proto/status/conditions.ts';
import type { Failure } from '../../proto/status/failures.ts';
import { fleetSites } from '../../proto/status/fleet.ts';
import { causeKey, reportedConditions, type Reported } from '../../proto/status/incidents.ts';
import { statusOf } from '../../proto/status/status.ts';

export type Category = keyof Settings['notifications'];

/** Something worth telling, by its cause. */
export interface Cause {
  /** One notification a key. */
  readonly key: string;
  readonly category: Category;
  /** All of one kind, whichever sites they are about. Empty for the daemon's process. */
  readonly conditions: readonly Condition[];
  /** Set if managed sites have it. Those that are away stay in it, so that their return is no news. */
  readonly reported?: readonly Reported[];
  /** In place of both, if sites are offline or have lost a connection. */
  readonly failures?: readonly Failure[];
}

/** Stands for the causes at managed sites that are too many for a notification each. */
const moreKey = 'more';
/** A workstation that wakes learns of a whole night at once. So many causes within `replacesMs` are shown singly. */
const maxAtOnce = 2;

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
  state?: State,
  managed: readonly ManagedSite[] = [],
): readonly Cause[] {
  const isDown = process.state === 'failed' || unordered.has(process.reason);
  const causes: Cause[] = isDown ? [{ key: 'process', category: 'daemon', conditions: [] }] : [];
  const fleet = fleetSites(managed, state);
  const { incidents } = statusOf(state ?? State.fromPartial({}), fleet);
  const reporting = new Set(managed.flatMap(({ name, connected }) => (connected ? name : [])));
  const warnedOf = new Set(
    fleet.flatMap((site) => site.managed?.report?.conditions.map(({ subject }) => subject) ?? []),
  );
  // A site that reports the failure of its registry has a condition. A stop is intended, until it isolates sites or they warn of it.
  const worthTelling = ({ kind, site, tone }: Failure): boolean =>
    kind === 'stopped'
      ? tone === 'bad' || warnedOf.has(site)
      : kind !== 'registry' || !reporting.has(site);
  for (const [key, same] of Map.groupBy(incidents, ({ cause }) => cause)) {
    const failures = same.flatMap(({ failure }) => failure ?? []).filter(worthTelling);
    if (failures.length > 0) causes.push({ key, category: 'peers', conditions: [], failures });
  }
  const reported = managed.length === 0 ? [] : reportedConditions(fleet, 'last');
  const here = Map.groupBy(
    incidents.flatMap(({ failure, condition }) => (failure ? [] : (condition ?? []))),
    causeKey,
  );
  const anywhere = Map.groupBy(reported, ({ condition }) => causeKey(condition));
  for (const key of new Set([...here.keys(), ...anywhere.keys()])) {
    const [ours = [], all = []] = [here.get(key), anywhere.get(key)];
    const first = ours[0] ?? all[0]?.condition;
    const category = first && categoryOf(first);
    if (category === undefined) continue;
    // Our own words say more, unless another site has something to add.
    const isOurs = ours.length > 0 && all.filter(isPresent).every(({ site }) => site.isOwn);
    causes.push({ key, category, conditions: ours, ...(!isOurs && { reported: all }) });
  }
  return causes;
}

export function isPresent({ site }: Reported): boolean {
  return site.managed?.connected === true;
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
  let burst = { startMs: -Infinity, count: 0 };
  let showsMore = false;
  return {
    update(causes, wanted, quiet, nowMs) {
      const close: string[] = [];
      for (const [key, { notified }] of followed) {
        if (causes.some((cause) => cause.key === key)) continue;
        followed.delete(key);
        if (notified !== undefined) close.push(key);
      }
      if (showsMore && causes.every(({ reported }) => reported === undefined)) {
        showsMore = false;
        close.push(moreKey);
      }
      const show: Cause[] = [];
      let retryIntervalMs: number | undefined;
      for (const cause of causes) {
        const { key, category, reported } = cause;
        if (reported?.some(isPresent) === false) continue;
        const subjects = JSON.stringify(subjectsOf(cause).sort());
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
        if (quiet) continue;
        if (nowMs - burst.startMs > replacesMs) burst = { startMs: nowMs, count: 0 };
        if (reported === undefined || ++burst.count <= maxAtOnce) show.push(cause);
        else if (burst.count === maxAtOnce + 1) {
          if (showsMore) close.push(moreKey);
          showsMore = true;
          show.push({ key: moreKey, category, conditions: [], reported: [] });
        }
      }
      return { show, close, retryIntervalMs };
    },
  };
}

function subjectsOf({ conditions, reported, failures }: Cause): string[] {
  if (failures !== undefined) return failures.map(({ site }) => site);
  if (reported === undefined) return conditions.map(({ subject }) => subject);
  return [...new Set(reported.map(({ site, condition }) => `${site.name} ${condition.subject}`))];
}

function dueMsOf({ startMs, changedMs, notified }: Followed): number {
  if (notified !== undefined) return changedMs + replacesMs;
  return Math.min(changedMs + lastsMs, startMs + gathersMs);
}
