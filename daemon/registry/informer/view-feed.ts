// The change feed of a registry that only knows instances. It runs the rounds, and reports the changes in the view
// (listed-view.ts), the proven removals (view-removals.ts) and the condition. Each kind does its own reading.

import type { Random } from '../../support/random.ts';
import type { RegistryMemory, RegistryObserver } from '../driver.ts';
import type { Gone } from './absences.ts';
import { ChangeTeller, type ChangeTellerParts } from './change-reporter.ts';
import type { Applied, ListedEntry, ListedView } from './listed-view.ts';
import { Removals, type Look } from './view-removals.ts';
import { createRoundLoop, type RoundLoop } from './poll-loop.ts';
import { badAnswer, type RegistryError } from '../result.ts';
import { settleMs } from './trust.ts';

export interface ViewFeedParts<E extends ListedEntry> extends ChangeTellerParts {
  readonly random: Random;
  /** Shortest time between two rounds without a hint. */
  readonly pollMinMs: number;
  readonly view: Pick<
    ListedView<E, never>,
    'listed' | 'missing' | 'refOf' | 'remove' | 'settle' | 'hasKept'
  >;
  readonly look: Look<E>;
  /** Reads, and says `took`, `settle`, and `readWhole` or `failed`. */
  round(): Promise<void>;
  /** Called after an incomplete round. The driver must not assume that anything was read. */
  failed?(trouble: RegistryError): void;
  /** How addresses differ; `undefined`: they do not. */
  nodesDiffer?(): string | undefined;
  /** A service came, changed or went. */
  servicesChanged?(): void;
}

export class ViewFeed<E extends ListedEntry> extends ChangeTeller {
  readonly loop: RoundLoop;
  readonly #parts: ViewFeedParts<E>;
  readonly #removals: Removals<E>;
  /** Taken into the view, and not told yet. */
  #taken: Applied[] = [];
  #lastWholeMs = -Infinity;
  #lastEmptyMs: number | undefined;
  #neverNamed = true;
  /** Whether the registry is empty, and we did not see the last instance leave. */
  #emptyByLoss = false;

  constructor(parts: ViewFeedParts<E>) {
    super(parts);
    this.#parts = parts;
    this.#removals = new Removals(parts.view, parts.look);
    this.loop = createRoundLoop({
      ...parts,
      round: () => parts.round(),
      broke: (detail) => this.failed(badAnswer(detail)),
    });
  }

  /** When the last whole reading began. */
  get lastWholeMs(): number {
    return this.#lastWholeMs;
  }
  /** When the last suspicious loss was noticed. Everything has to be read again to see whether it is real. */
  get suspiciousSinceMs(): number | undefined {
    return this.#removals.suspiciousSinceMs;
  }

  override start(observer: RegistryObserver, memory?: RegistryMemory): void {
    super.start(observer, memory);
    this.loop.start();
  }

  /** A reading was taken into the view. */
  took(applied: Applied): void {
    this.#taken.push(applied);
  }

  /** Reports changes without removals. Does nothing until everything was read once. */
  publish(): void {
    if (this.whole) this.#tell([]);
  }

  /**
   * Reports changes and removals. `lastFullMs` is when the last full reading began. `gone` needs no more proof. Returns
   * the trouble that prevented a decision about the rest, if any.
   */
  async settle(
    lastFullMs: number,
    gone: readonly Gone<E>[] = [],
  ): Promise<RegistryError | undefined> {
    const { clock, view } = this.#parts;
    const nowMs = clock.monotonicMs();
    this.#emptyByLoss = view.listed === 0 && (this.#emptyByLoss || this.#mayHaveLostAll());
    if (this.#emptyByLoss) this.#lastEmptyMs = nowMs;
    if (view.listed > 0) this.#neverNamed = false;
    const decided = await this.#removals.decide({
      nowMs,
      lastFullMs,
      continuity: this.continuity,
      lastWholeMs: this.#lastWholeMs,
      lastEmptyMs: this.#lastEmptyMs,
      nodesDiffer: this.#parts.nodesDiffer?.() !== undefined,
    });
    this.#tell([...gone, ...decided.gone]);
    return decided.trouble;
  }

  /**
   * Call this after a complete round. `interrupted` means that the registry may have been replaced meanwhile, and
   * `searching` that some changes may not have been found yet.
   */
  readWhole(beganMs: number, { interrupted = false, searching = false } = {}): void {
    if (!interrupted) this.#lastWholeMs = beganMs;
    if (!searching) this.times.readAll(beganMs);
    this.judge();
  }

  /** Call this after an incomplete round. Whatever it did read is reported. */
  failed(trouble: RegistryError): void {
    this.publish();
    this.#parts.failed?.(trouble);
    this.loop.failed();
    this.judge(trouble);
  }

  /** Tells the condition that comes out of everything. `trouble`: what kept a reading from being whole. */
  judge(trouble?: RegistryError): void {
    const held = this.#removals.held();
    this.tellCondition({
      trouble,
      nodesDiffer: this.#parts.nodesDiffer?.(),
      held: held === undefined ? [] : [held],
      neverNamed: this.#neverNamed,
    });
  }

  #tell(gone: readonly Gone<E>[]): void {
    const { view } = this.#parts;
    const taken = this.#taken;
    this.#taken = [];
    // Report the doubt first. Otherwise, replacements of the held instances would look like additional ones.
    if (this.answering && this.#removals.held() !== undefined) this.judge();
    const touched = new Set(taken.flatMap((each) => [...each.touched]));
    const removed = gone.map(({ entry, proof }) => {
      const ref = view.refOf(entry);
      view.remove(entry);
      touched.add(entry.serviceId);
      return { ...ref, proof };
    });
    const { changed, emptied } = view.settle(touched);
    const proof = removed.some((each) => each.proof === 'absence') ? 'absence' : 'tombstone';
    const moved = taken.flatMap((each) => each.moved);
    this.tellChange(
      {
        services: changed,
        instances: taken.flatMap(({ instances }) => instances),
        removedInstances: [
          ...moved.map((ref) => ({ ...ref, proof: 'tombstone' as const })),
          ...removed,
        ],
        removedServices: emptied.map((ref) => ({ ...ref, proof })),
      },
      (witnesses) => view.hasKept(witnesses),
    );
    if (changed.length + emptied.length > 0) this.#parts.servicesChanged?.();
  }

  /** Whether another process may have taken over since just before the last complete reading. */
  #mayHaveLostAll(): boolean {
    const gapEndMs = this.continuity.gaps.at(-1)?.endMs;
    return gapEndMs !== undefined && this.#lastWholeMs <= gapEndMs + settleMs;
  }
}
