// Finds the instances of one tenant by name and revision (servicecenter.md §7, §11). It also knows
// which names should be read early, and which have cost enough for now.

import { isCanary } from '../../../model/canary.ts';
import type { Instance } from '../../../model/service.ts';
import { decoded } from '../../http/json.ts';
import { inBatches } from '../../../support/batches.ts';
import { badAnswer, type RegistryError } from '../../result.ts';
import type { InstanceRef, Span } from '../../driver.ts';
import type { ServiceCenterApi } from './api.ts';
import { createContentBudget } from './content-budget.ts';
import { nameText, type NameEntry, type TenantView } from './tenant-view.ts';

/** Names in one find if most are unchanged (§11). */
const chunkOfKnown = 1_000;
/**
 * How many instances one answer of a full reading should contain. This limits how long the process
 * is blocked while it parses the answer.
 */
const instancesAnAnswer = 4_000;
/**
 * For this long after a change, a name is read more often. A higher value costs the registry more.
 */
const livelyForMs = 30_000;

export interface FindContext {
  readonly cacheOff: boolean;
  /** How many names that changed recently may be read again between two finds of many names. */
  readonly mostBetween: number;
  /**
   * Called with the time span in which the registry received an instance, on the monotonic clock.
   */
  readonly noted: (instance: Instance, since: Span) => void;
  /**
   * Called after an answer was applied. `opened` contains the services in which an application has
   * registered the first instance.
   */
  answered(opened: ReadonlySet<string>): Promise<void>;
}

export interface Found {
  readonly trouble: RegistryError | undefined;
  /** Whether the list has to be read, because names or services differ. */
  readonly unexplained: boolean;
  /**
   * The shortest time that one unchanged name took, in milliseconds. `undefined` if there were
   * none.
   */
  readonly nameMs: number | undefined;
  /** The names that were read completely, and when they were requested. */
  readonly read: ReadonlyMap<NameEntry, number>;
}

export interface NameFinder {
  /** Finds `entries`. `takeNews` then returns what is new. */
  find(context: FindContext, entries: readonly NameEntry[]): Promise<Found>;
  takeNews(): readonly Instance[];
  readonly hasNews: boolean;
  /** Notes when these names were read, except for those that have to be read again. */
  noteRead(read: ReadonlyMap<NameEntry, number>): void;
  /** Returns whether the registry no longer knows this name, while its instances are still held. */
  isUnknown(entry: NameEntry): boolean;
  /** Returns the names that changed last, `most` at most. */
  lively(nowMs: number, most: number): readonly NameEntry[];
  /**
   * Returns whether a name has to wait, because it changes all the time and its content has cost
   * enough for now.
   */
  rests(entry: NameEntry, nowMs: number): boolean;
}

/** Returns the finder. `missing` is called with all instances that a reading of a name lacks. */
export function createNameFinder(
  view: TenantView,
  api: Pick<ServiceCenterApi, 'batchFind'>,
  now: () => number,
  missing: (entry: NameEntry, refs: readonly InstanceRef[]) => void,
): NameFinder {
  const budget = createContentBudget();
  const news = new Map<string, Instance>();
  const unknownNames = new WeakSet<NameEntry>();
  /** Names that are read early, and when they changed. The latest one is at the end. */
  const recent = new Map<NameEntry, number>();

  const isLively = (atMs: number | undefined, nowMs: number): boolean =>
    atMs !== undefined && atMs > nowMs - livelyForMs;
  const rests = (entry: NameEntry, nowMs: number): boolean =>
    entry.rev !== '0' &&
    isLively(entry.changedAtMs, nowMs) &&
    budget.rests(entry.lastReadMs, nowMs);

  /**
   * Applies the content of a name with another revision. Returns the ids of services that no list
   * has contained yet.
   */
  const take = (
    entry: NameEntry,
    item: { readonly rev: string; readonly instances: readonly unknown[] },
    span: Span,
    context: FindContext,
    opened: Set<string>,
  ): RegistryError | { readonly unknownServices: readonly string[] } => {
    const isKnown = entry.rev !== '0' || entry.instances.size > 0;
    if (isKnown) budget.spend(item.instances.length, span.fromMs);
    const applied = decoded(() => view.applyFound(entry, item.instances, item.rev, span.fromMs));
    if (!applied.ok) {
      entry.rev = '0';
      return applied.error;
    }
    const { changed, newCopies, missing: left, unknownServices } = applied.value;
    for (const instance of changed) {
      news.set(`${instance.serviceId}/${instance.instanceId}`, instance);
      context.noted(instance, { fromMs: entry.lastReadMs, toMs: span.toMs });
    }
    for (const id of applied.value.opened) opened.add(id);
    missing(entry, left);
    // Ignore canaries, because they measure how long unexpected changes take.
    const others = changed.filter((instance) => !isCanary(instance));
    if (!isKnown || others.length + left.length === 0) return { unknownServices };
    entry.changedAtMs = now();
    // Nobody waits for us to read our new copies, and an import would crowd out the names of applications.
    if (changed.length + left.length > newCopies) {
      recent.delete(entry);
      recent.set(entry, now());
    }
    return { unknownServices };
  };

  const lively = (nowMs: number, most: number): readonly NameEntry[] => {
    for (const [entry, atMs] of recent) {
      if (isLively(atMs, nowMs)) break;
      recent.delete(entry);
    }
    // Stops early, because this runs before every glance, and thousands of names may be recent.
    const found: NameEntry[] = [];
    for (const entry of [...recent.keys()].reverse()) {
      if (found.length >= most) break;
      if (!rests(entry, nowMs) && view.names.get(nameText(entry.key)) === entry) found.push(entry);
    }
    return found;
  };

  /** Adds finds of the names that changed recently, so that they do not wait for all others. */
  function* withLively(
    entries: readonly NameEntry[],
    most: number,
  ): Iterable<readonly NameEntry[]> {
    let isFirst = true;
    for (const chunk of chunksOf(entries)) {
      const soon = isFirst || chunk[0]?.rev === '0' ? [] : lively(now(), most);
      if (soon.length > 0) yield soon;
      yield chunk;
      isFirst = false;
    }
  }

  return {
    async find(context, entries) {
      const read = new Map<NameEntry, number>();
      let unexplained = false;
      let nameMs: number | undefined;
      const failed = (trouble: RegistryError): Found => ({ trouble, unexplained, nameMs, read });
      for (const chunk of withLively(entries, context.mostBetween)) {
        const askedMs = now();
        const asked = context.cacheOff ? chunk.map(({ key }) => ({ key, rev: '0' })) : chunk;
        const found = await api.batchFind(view.tenant, asked, context.cacheOff);
        const answeredMs = now();
        if (!found.ok) return failed(found.error);
        if (asked[0]?.rev !== '0') {
          nameMs = Math.min(nameMs ?? Infinity, (answeredMs - askedMs) / asked.length);
        }
        const opened = new Set<string>();
        for (const [index, item] of found.value.entries()) {
          const entry = chunk[index];
          if (entry === undefined) continue;
          const isFirstUnknown = !unknownNames.has(entry);
          if (item.kind !== 'unknown-name') unknownNames.delete(entry);
          if (item.kind === 'trouble') return failed(badAnswer(item.detail));
          if (item.kind === 'unknown-name') {
            missing(entry, view.allOf(entry));
            entry.rev = '0';
            unexplained ||= isFirstUnknown;
            unknownNames.add(entry);
          } else if (item.kind === 'updated' && item.rev !== entry.rev) {
            const span = { fromMs: askedMs, toMs: answeredMs };
            const taken = take(entry, item, span, context, opened);
            if ('kind' in taken) return failed(taken);
            if (taken.unknownServices.length > 0) unexplained = true;
            else read.set(entry, askedMs);
          } else if (item.kind === 'same' && view.lacksOurs(entry, askedMs)) entry.rev = '0';
          else read.set(entry, askedMs);
        }
        await context.answered(opened);
      }
      return { trouble: undefined, unexplained, nameMs, read };
    },

    takeNews() {
      const instances = [...news.values()];
      news.clear();
      return instances;
    },
    get hasNews() {
      return news.size > 0;
    },
    noteRead(read) {
      for (const [entry, askedMs] of read) if (entry.rev !== '0') entry.lastReadMs = askedMs;
    },
    isUnknown: (entry) => unknownNames.has(entry),
    rests,
    lively,
  };
}

/**
 * Splits the names: 1,000 with a revision per find, and fewer of those that are read completely, so
 * that each answer stays small.
 */
function* chunksOf(entries: readonly NameEntry[]): Generator<readonly NameEntry[]> {
  yield* inBatches(
    entries.filter(({ rev }) => rev !== '0'),
    chunkOfKnown,
  );
  let chunk: NameEntry[] = [];
  let weight = 0;
  for (const entry of entries) {
    if (entry.rev !== '0') continue;
    // The size of a name that was never read is unknown. So there are about 100 of them per answer.
    weight += Math.max(instancesAnAnswer / 100, entry.instances.size);
    chunk.push(entry);
    if (weight < instancesAnAnswer) continue;
    yield chunk;
    chunk = [];
    weight = 0;
  }
  if (chunk.length > 0) yield chunk;
}
