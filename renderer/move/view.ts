// What the page Move shows of the daemon's answers.

import type {
  ListMovesResponse,
  MoveCounts,
  MoveReport,
  MoveService,
} from '../../proto/gen/syncer/control/v1/move.ts';
import type { SortKeys } from '../components/table/sorting.ts';
import type { Tone } from '../components/tone.ts';

export const tones = { ok: 'good', warn: 'warn', unknown: 'unknown' } as const satisfies Record<
  string,
  Tone
>;

export const sortKeys: SortKeys<MoveService> = {
  service: ({ name }) => name,
  state: ({ state }) => state,
  old: ({ atOld }) => atOld,
  new: ({ atNew }) => atNew,
};

/** The names of the old and the new site. */
export interface Pair {
  readonly from: string;
  readonly to: string;
}

/** Returns the sites that the address names, or else the first recorded move. `view=choose` asks for none. */
export function pairOf(
  { from = '', to = '', view }: Readonly<Record<string, string>>,
  list: ListMovesResponse | undefined,
): Pair | undefined {
  if (from !== '' && to !== '') return { from, to };
  const recorded = view === 'choose' ? undefined : list?.moves[0];
  return recorded && { from: recorded.from, to: recorded.to };
}

/** Returns how this syncer can end the move. The new site only finishes it once the old site's syncer is gone. */
export function endsOf({ recorded, from, to }: MoveReport): { finish: boolean; cancel: boolean } {
  const [isOld, isNew] = [from?.site?.own === true, to?.site?.own === true];
  return {
    finish: recorded && (isOld || (isNew && from?.state === 'silent')),
    cancel: recorded && (isOld || isNew),
  };
}

interface Share {
  readonly state: 'moved' | 'twice' | 'moving' | 'not-moved';
  readonly count: number;
}

/** In the order of the progress bar. */
export function countsByState(counts: MoveCounts | undefined): readonly Share[] {
  return [
    { state: 'moved', count: counts?.moved ?? 0 },
    { state: 'twice', count: counts?.twice ?? 0 },
    { state: 'moving', count: counts?.moving ?? 0 },
    { state: 'not-moved', count: counts?.notMoved ?? 0 },
  ];
}

export function serviceCount(counts: MoveCounts | undefined): number {
  return countsByState(counts).reduce((sum, { count }) => sum + count, 0);
}

/** More segments would be too narrow for their patterns. */
const maxSegments = 48;

/** Returns one segment for each service, or for each state if there are many. */
export function segmentsOf(counts: MoveCounts): readonly Share[] {
  const shares = countsByState(counts).filter(({ count }) => count > 0);
  if (serviceCount(counts) > maxSegments) return shares;
  return shares.flatMap(({ state, count }) =>
    Array.from({ length: count }, () => ({ state, count: 1 })),
  );
}

interface Rows {
  readonly open: readonly MoveService[];
  /** How many more belong to `open`, and are not loaded. */
  readonly more: number;
  readonly folded?: {
    readonly count: number;
    readonly services: readonly MoveService[];
    readonly isLoaded: boolean;
  };
}

/** So many rows fit into a window. */
const shortList = 9;

/** Folds the moved services, except in a short or filtered list. One that still needs a step is also listed by itself. */
export function rowsOf({ services, total, counts }: MoveReport, isFiltered: boolean): Rows {
  const count = counts?.moved ?? 0;
  if (isFiltered || count < 2 || total <= shortList)
    return { open: services, more: total - services.length };
  const moved = services.filter(({ state }) => state === 'moved');
  return {
    open: services.filter(({ state, nextStep }) => state !== 'moved' || nextStep !== 'none'),
    more: total - count - (services.length - moved.length),
    folded: { count, services: moved, isLoaded: moved.length === count },
  };
}

/** Returns application and environment, by id, of the services whose name alone is ambiguous. */
export function qualifiersOf(services: readonly MoveService[]): ReadonlyMap<string, string> {
  const sameNamed = [...Map.groupBy(services, ({ name }) => name).values()];
  return new Map(
    sameNamed
      .flatMap((group) => (group.length > 1 ? group : []))
      .map(({ id, app, environment }) => [id, [app, environment].filter(Boolean).join(' · ')]),
  );
}
