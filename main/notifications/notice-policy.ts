// Decides about notifications: only for problems that last, once per cause, and withdrawn when the cause is gone.

import type { Condition } from '../../proto/gen/syncer/control/v1/control.ts';
import type { DaemonProcess } from '../../proto/ipc/contract.ts';
import type { Settings } from '../../proto/ipc/settings.ts';
import { causeKey } from '../../proto/status/causes.ts';
import { factsOf } from '../../proto/status/conditions.ts';
import {
  repeatsAny,
  reportedConditions,
  type Reported,
} from '../../proto/status/fleet-incidents.ts';
import { isAbsence, type FleetSite } from '../../proto/status/fleet.ts';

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
  conditions: readonly Condition[],
  fleet: readonly FleetSite[] = [],
): readonly Cause[] {
  const isDown = process.state === 'failed' || unordered.has(process.reason);
  const causes: Cause[] = isDown ? [{ key: 'process', category: 'daemon', conditions: [] }] : [];
  const reported = reportedConditions(fleet, 'last').filter((one) => !isOverruled(one, fleet));
  const [isRepeated, own] = [repeatsAny(reported), fleet.find(({ isOwn }) => isOwn)?.name ?? ''];
  const here = Map.groupBy(
    conditions.filter((one) => !isRepeated(one, own)),
    causeKey,
  );
  const anywhere = Map.groupBy(reported, ({ condition }) => causeKey(condition));
  for (const key of new Set([...here.keys(), ...anywhere.keys()])) {
    const [ours = [], all = []] = [here.get(key), anywhere.get(key)];
    const first = ours[0] ?? all[0]?.condition;
    const category = first && categoryOf(first);
    if (category === undefined) continue;
    // Our own words say more, unless another site has something to add.
    const known = [own, ...ours.filter(isAbsence).map(({ subject }) => subject)];
    const isOurs =
      ours.length > 0 && all.filter(isPresent).every((one) => known.includes(siteToVisit(one)));
    causes.push({ key, category, conditions: ours, ...(!isOurs && { reported: all }) });
  }
  return causes;
}

export function isPresent({ site }: Reported): boolean {
  return site.managed?.connected === true;
}

/** A site that has fallen silent needs a person, not those that say so. */
export function siteToVisit({ site, condition }: Reported): string {
  return site.problems.includes(condition) || !isAbsence(condition) ? site.name : condition.subject;
}

/** Whether an old report misses a site that reports now. It would hide the next outage of that site. */
function isOverruled(one: Reported, fleet: readonly FleetSite[]): boolean {
  if (isPresent(one) || !isAbsence(one.condition)) return false;
  return fleet.some(
    ({ name, managed }) => name === one.condition.subject && managed?.connected === true,
  );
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

function subjectsOf({ conditions, reported }: Cause): string[] {
  if (reported === undefined) return conditions.map(({ subject }) => subject);
  const subjects = reported.map(({ site, condition }) =>
    isAbsence(condition) ? condition.subject : `${site.name} ${condition.subject}`,
  );
  return [...new Set(subjects)];
}

function dueMsOf({ startMs, changedMs, notified }: Followed): number {
  if (notified !== undefined) return changedMs + replacesMs;
  return Math.min(changedMs + lastsMs, startMs + gathersMs);
}
