// Checks the history of a lab registry: no copy was registered twice, removed or expired, only applications changed
// native instances, and no leader wrote after a newer one.

import { applicationAgent } from '../application.ts';

/** The fields that are used here of an entry of `/lab/history` (daemon/lab/history.ts). */
export interface PastChange {
  readonly seq: number;
  /** Wall clock, milliseconds since 1970. */
  readonly atMs: number;
  readonly kind: string;
  readonly cause: string;
  readonly who: string;
  readonly what: string;
  readonly serviceId?: string;
  readonly instanceId?: string;
  readonly instance?: {
    readonly instanceId: string;
    readonly endpoints?: readonly string[];
    readonly properties?: Readonly<Record<string, string>>;
  };
}

export interface HistoryVerdict {
  /** Second copies of an instance that were registered while the first one existed. */
  readonly twice: readonly string[];
  readonly removed: readonly string[];
  readonly lapsed: readonly string[];
  /** Native instances that a syncer wrote to. */
  readonly touched: readonly string[];
  /** Writes whose stamp has an older epoch than an earlier one. */
  readonly oldWriters: readonly string[];
}

/** The verdict if everything is correct. */
export const blameless: HistoryVerdict = {
  twice: [],
  removed: [],
  lapsed: [],
  touched: [],
  oldWriters: [],
};

/** Returns all changes, oldest first. Rejects if the lab has dropped some. */
export async function readHistory(url: string): Promise<readonly PastChange[]> {
  const changes: PastChange[] = [];
  for (let since = 0; ;) {
    const response = await fetch(`${url}/lab/history?since=${since}`);
    if (!response.ok) throw new Error(`the lab's history: ${response.status}`);
    const page = (await response.json()) as { entries: PastChange[]; next: number; first: number };
    if (page.first > since + 1) throw new Error(`the lab has dropped changes before ${page.first}`);
    if (page.entries.length === 0) return changes;
    changes.push(...page.entries);
    since = page.next;
  }
}

/** Judges the whole history of a registry whose native instances were never removed. */
export function judgeHistory(changes: readonly PastChange[]): HistoryVerdict {
  const verdict = {
    twice: [] as string[],
    removed: [] as string[],
    lapsed: [] as string[],
    touched: [] as string[],
    oldWriters: [] as string[],
  };
  /** The current copy of each origin. */
  const living = new Map<string, string>();
  let newest = 0;
  for (const { seq, kind, cause, who, what, instance } of changes) {
    if (instance === undefined || !kind.startsWith('instance-')) continue;
    const properties = instance.properties ?? {};
    // The canary is no copy, and comes and goes.
    if (properties['syncer-canary'] !== undefined) continue;
    const said = `${seq}: ${kind} ${instance.instanceId} (${cause}, ${what}, ${who})`;
    const site = properties['syncer-origin-cluster'];
    if (site === undefined) {
      if (cause !== 'call' || who !== applicationAgent) verdict.touched.push(said);
      continue;
    }
    const origin = [
      site,
      properties['syncer-origin-service'],
      properties['syncer-origin-instance'],
    ].join('/');
    if (kind === 'instance-removed') {
      verdict[cause === 'lease-ended' ? 'lapsed' : 'removed'].push(said);
      living.delete(origin);
      continue;
    }
    const before = living.get(origin);
    if (before !== undefined && before !== instance.instanceId) verdict.twice.push(said);
    living.set(origin, instance.instanceId);
    const epoch = Number(properties['syncer-epoch'] ?? 0);
    if (epoch < newest) verdict.oldWriters.push(`${said} with epoch ${epoch} after ${newest}`);
    newest = Math.max(newest, epoch);
  }
  return verdict;
}
