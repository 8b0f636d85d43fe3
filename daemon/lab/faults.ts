// Injects faults, to test how clients behave when the registry has problems.

import * as z from 'zod';
import type { Clock, Timer } from '../support/clock.ts';
import type { Random } from '../support/random.ts';
import { invalid } from './errors.ts';

const share = z.number().min(0).max(1);
const milliseconds = z.number().int().min(0).max(86_400_000);

const settingsShape = z.strictObject({
  /** Delay of every answer. */
  latencyMs: milliseconds,
  /** Maximum additional random delay. */
  latencyJitterMs: milliseconds,
  /** Share of the calls that fail with `errorStatus` and change nothing. */
  errorShare: share,
  errorStatus: z.number().int().min(400).max(599),
  /** Share of the calls that get no answer and change nothing. */
  hangShare: share,
  /** Share of the calls that take effect but get only half an answer. */
  cutShare: share,
  /** Always answers "not modified" to finds with a revision, even if there were changes. */
  staleNotModified: z.boolean(),
  /** Share of the content that the cache shows. With 0, lists and the dump are empty, with status 200. */
  visibleShare: share,
  /** Limits delays, errors, missing answers and half answers to paths that contain this text. */
  pathContains: z.string().max(200),
});
export type FaultSettings = z.infer<typeof settingsShape>;

const requestShape = settingsShape.partial().extend({
  /** Clears all settings after this time. */
  forMs: milliseconds.optional(),
  /** Acts like SIGSTOP: calls hang, and leases that expire are only removed after the pause. */
  pauseMs: milliseconds.optional(),
  /** Refuses connections. Leases can still expire. */
  refuseMs: milliseconds.optional(),
  /** Restarts the server, with its data or with an empty directory. */
  restart: z
    .strictObject({ data: z.enum(['keep', 'lose']), downMs: milliseconds.default(0) })
    .optional(),
  /** Removes all data without a restart. */
  loseData: z.literal(true).optional(),
  /** Clears the old settings before it applies the ones in this request. */
  clear: z.literal(true).optional(),
});
export type FaultRequest = z.input<typeof requestShape>;

const noFaults: FaultSettings = {
  latencyMs: 0,
  latencyJitterMs: 0,
  errorShare: 0,
  errorStatus: 500,
  hangShare: 0,
  cutShare: 0,
  staleNotModified: false,
  visibleShare: 1,
  pathContains: '',
};

/** The faults for one call. */
export interface FaultDecision {
  readonly waitMs: number;
  readonly errorStatus: number | undefined;
  readonly hang: boolean;
  readonly cut: boolean;
}

/** Actions of the server. The promises resolve when the fault is over. */
export interface FaultActions {
  pause(forMs: number): Promise<void>;
  refuse(forMs: number): Promise<void>;
  restart(data: 'keep' | 'lose', downMs: number): Promise<void>;
  loseData(): void;
  /** Called when the settings change. */
  settings(settings: FaultSettings): void;
}

const noFault: FaultDecision = { waitMs: 0, errorStatus: undefined, hang: false, cut: false };

export class Faults {
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #actions: FaultActions;
  #settings: FaultSettings = noFaults;
  #end: Timer | undefined;

  constructor(clock: Clock, random: Random, actions: FaultActions) {
    this.#clock = clock;
    this.#random = random;
    this.#actions = actions;
  }

  get settings(): FaultSettings {
    return this.#settings;
  }

  /** Returns the parsed request. Throws 400001 with the name of an unknown key or invalid value. */
  check(request: FaultRequest): z.output<typeof requestShape> {
    const read = requestShape.safeParse(request);
    if (!read.success) throw invalid(`faults: ${z.prettifyError(read.error).slice(0, 500)}`);
    return read.data;
  }

  /**
   * Changes the given settings and keeps the others. Resolves when the pause, refusal or restart in the
   * request is over. Rejects with 400001 for an unknown key or invalid value.
   */
  async set(request: FaultRequest): Promise<void> {
    const { forMs, pauseMs, refuseMs, restart, loseData, clear, ...settings } = this.check(request);
    const before = clear === true ? noFaults : this.#settings;
    this.#change({ ...before, ...(settings as Partial<FaultSettings>) });
    this.#end?.cancel();
    this.#end = forMs === undefined ? undefined : this.#clock.after(forMs, () => this.clear());
    if (loseData === true) this.#actions.loseData();
    const running: Promise<void>[] = [];
    if (pauseMs !== undefined) running.push(this.#actions.pause(pauseMs));
    if (refuseMs !== undefined) running.push(this.#actions.refuse(refuseMs));
    if (restart !== undefined) running.push(this.#actions.restart(restart.data, restart.downMs));
    await Promise.all(running);
  }

  /** Turns off all settings. */
  clear(): void {
    this.#end?.cancel();
    this.#end = undefined;
    this.#change(noFaults);
  }

  /** Returns the faults for a call to this path. */
  decide(path: string): FaultDecision {
    const faults = this.#settings;
    if (faults === noFaults || !path.includes(faults.pathContains)) return noFault;
    const happens = (probability: number): boolean =>
      probability > 0 && this.#random.next() < probability;
    return {
      waitMs: faults.latencyMs + this.#random.next() * faults.latencyJitterMs,
      errorStatus: happens(faults.errorShare) ? faults.errorStatus : undefined,
      hang: happens(faults.hangShare),
      cut: happens(faults.cutShare),
    };
  }

  #change(settings: FaultSettings): void {
    this.#settings = settings;
    this.#actions.settings(settings);
  }
}
