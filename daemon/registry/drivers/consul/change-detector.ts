// Finds out which services changed, if Consul only reports that something did (consul.md,
// "Blocking"). One answer summarises all instances. If Consul refuses it, or it would be too large,
// each service is asked for its index.

import type { Clock, Timer } from '../../../support/clock.ts';
import type { Logger } from '../../../support/logger.ts';
import { Cost } from '../../informer/cost.ts';
import { untilTrouble } from '../../each-limited.ts';
import type { RegistryError } from '../../result.ts';
import type { ConsulApi } from './api.ts';
import { summariseCatalog } from './catalog-summary.ts';
import type { Mirror } from './mirror.ts';

/**
 * Up to this many instances, the summary is read in one answer, with some 400 bytes per instance.
 * With a higher value, changes in a larger registry are found sooner, but parsing the answer blocks
 * this process longer (0.2 s at this value).
 */
const censusInstances = 30_000;
/** How long to wait before a refused summary is requested again. */
const censusPauseMs = 600_000;
/**
 * Services with at most this many instances are read at once, because asking for the index costs as
 * much.
 */
const smallService = 4;
/** A search through all services, or those with natives, may use a fifth of the time. */
const nativeCostFactor = 4;
/**
 * A search through services with only copies may use a twentieth, because most changes there are
 * ours.
 */
const copiedCostFactor = 19;
/**
 * Longest time between two such searches. A higher value reduces the load on a large registry, but
 * shows changes later.
 */
const maxPauseMs = 5_000;

export interface Suspects {
  /** Any service may have changed. `index` is that of the answer that showed it. */
  raise(index: number): void;
  /** Call this after everything was read. */
  clear(): void;
  /** Finds and reads what changed, if a search is due. Otherwise `wake` is called when it is. */
  search(): Promise<RegistryError | undefined>;
  stop(): void;
  /** Whether there may be changes that were not found yet. */
  readonly searching: boolean;
  /** How changes are found, for people. */
  readonly way: string;
}

export interface SuspectsParts {
  readonly api: Pick<ConsulApi, 'summaries' | 'serviceIndex'>;
  readonly mirror: Mirror;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Number of services to ask at the same time. */
  readonly parallel: number;
  /** Returns every name that may have changed. */
  names(): ReadonlySet<string>;
  read(names: ReadonlySet<string>): Promise<RegistryError | undefined>;
  /** Called before each search. */
  begins(): void;
  wake(): void;
}

/** A search through the services that `takes` selects. */
interface Search {
  readonly takes: (name: string) => boolean;
  readonly cost: Cost;
  readonly costFactor: number;
  doubt: boolean;
  dueMs: number;
}

function searchOf(takes: Search['takes'], costFactor: number): Search {
  return { takes, cost: new Cost(), costFactor, doubt: false, dueMs: -Infinity };
}

/** Sends nothing before `search`. */
export function createSuspects(parts: SuspectsParts): Suspects {
  const { api, mirror, clock, logger } = parts;
  const now = (): number => clock.monotonicMs();
  const all = searchOf(() => true, nativeCostFactor);
  const sweeps = [
    searchOf((name) => mirror.isNative(name), nativeCostFactor),
    searchOf((name) => !mirror.isNative(name), copiedCostFactor),
  ];
  const searches = [all, ...sweeps];
  /** The index of the last change. Answers with a lower index do not contain it yet. */
  let shownBy = 0;
  let refusedUntilMs = -Infinity;
  let timer: Timer | undefined;

  const byCensus = (): boolean => now() >= refusedUntilMs && mirror.size <= censusInstances;

  /** Searches with the summary of all instances. */
  const census = async (): Promise<RegistryError | undefined> => {
    const answer = await api.summaries();
    if (answer.ok) {
      const found = summariseCatalog(answer.value.value);
      const changed = new Set<string>();
      for (const name of parts.names()) {
        if ((found.get(name) ?? '') !== mirror.standingOf(name)) changed.add(name);
      }
      all.doubt = answer.value.index < shownBy;
      return parts.read(changed);
    }
    const { error: trouble } = answer;
    if (trouble.kind === 'failed' && trouble.failure.code === 'unreachable') return trouble;
    const detail = trouble.kind === 'failed' ? trouble.failure.detail : trouble.message;
    logger.info(
      { detail },
      'no answer says where all instances stand: services are asked one by one',
    );
    refusedUntilMs = now() + censusPauseMs;
    all.doubt = false;
    for (const each of sweeps) each.doubt = true;
    return undefined;
  };

  /** Searches with the index of each service. */
  const sweep = async ({ takes }: Search): Promise<RegistryError | undefined> => {
    const changed = new Set<string>();
    const names = [...parts.names()].filter(takes);
    const trouble = await untilTrouble(names, parts.parallel, async (name) => {
      const isSmall = mirror.sizeOf(name) <= smallService;
      const index = isSmall ? undefined : await api.serviceIndex(name);
      if (index?.ok === false) return index.error;
      if (index?.value !== mirror.indexOf(name)) changed.add(name);
      return undefined;
    });
    return trouble ?? parts.read(changed);
  };

  const tried = async (each: Search): Promise<RegistryError | undefined> => {
    if (!each.doubt || now() < each.dueMs) return undefined;
    parts.begins();
    each.doubt = false;
    const beganMs = now();
    const trouble = await (each === all ? census() : sweep(each));
    // The search failed, so it must be repeated.
    if (trouble !== undefined) each.doubt = true;
    each.cost.note(now() - beganMs);
    each.dueMs = now() + Math.min(maxPauseMs, each.cost.ms * each.costFactor);
    return trouble;
  };

  return {
    raise(index) {
      shownBy = Math.max(shownBy, index);
      for (const each of byCensus() ? [all] : sweeps) each.doubt = true;
    },
    clear() {
      shownBy = 0;
      for (const each of searches) each.doubt = false;
    },
    async search() {
      timer?.cancel();
      for (const each of searches) {
        const trouble = await tried(each);
        if (trouble !== undefined) return trouble;
      }
      const nextMs = Math.min(...searches.map(({ doubt, dueMs }) => (doubt ? dueMs : Infinity)));
      if (nextMs < Infinity) timer = clock.after(Math.max(0, nextMs - now()), () => parts.wake());
      return undefined;
    },
    stop: () => timer?.cancel(),
    get searching() {
      return searches.some(({ doubt }) => doubt);
    },
    get way() {
      return byCensus() ? 'one answer of all nodes' : 'service by service';
    },
  };
}
