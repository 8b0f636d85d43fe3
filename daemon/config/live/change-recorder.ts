// Writes each change of rules or settings into the activity log, with its author, its difference and its effect. A change
// of a site's rules is recorded once, by the replica at which it was made.

import { obstaclesTo, reachOf } from '../../../proto/actions/obstacles.ts';
import type { ValueChange } from '../../../proto/gen/syncer/control/v1/changes.ts';
import type { State } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { Person } from '../../model/person.ts';
import { because } from '../../model/reason.ts';
import type { RuleInventory } from '../../model/rule-inventory.ts';
import type { AuditEntry, StateStore } from '../../store/ports.ts';
import { every, type Clock, type Timer } from '../../support/clock.ts';
import { ruleOutcome, unknownOutcome, type RuleOutcome } from '../../sync/views/rule-outcome.ts';
import type { LoadedConfig } from '../load.ts';
import { differingKeys, parseRuleValues, rulesOf } from '../rule-values.ts';
import { readAuthors, type Authors } from './authors.ts';
import type { ConfigEvent, ConfigObserver, RuleStep } from './types.ts';
import { ruleChanges, settingChanges, snapshotOf, type SettingsSnapshot } from './value-changes.ts';

export interface RecorderParts {
  readonly store: Pick<StateStore, 'putState'>;
  /** The small values at the start. */
  readonly saved: ReadonlyMap<string, string>;
  readonly clock: Clock;
  readonly record: (entry: AuditEntry) => void;
  readonly inventory: () => RuleInventory;
  /** Whether the inventory is complete after a start, or was awaited long enough. */
  readonly isKnown: () => boolean;
  /** `undefined` during the start. */
  readonly state?: () => State | undefined;
}

/** State key: the settings that were recorded last, so that a start finds what has changed since. */
export const snapshotKey = 'settings-seen';
const maxValues = 200;
/** The plan delays the change and the synchronisation. After this time, the effect is recorded as unknown. */
const maxPlanMs = 2_000;
const waitStepMs = 1_000;

export class ChangeRecorder implements ConfigObserver {
  readonly #parts: RecorderParts;
  readonly #outcomes = new WeakMap<RuleStep, RuleOutcome | undefined>();
  #snapshot: SettingsSnapshot | undefined;
  #lastMs = 0;
  /** Export rules come into force at a start before the registry is read, so their entry waits for their effect. */
  #waiting: { readonly timer: Timer; readonly record: () => void } | undefined;

  constructor(parts: RecorderParts) {
    this.#parts = parts;
    const stored = parts.saved.get(snapshotKey);
    this.#snapshot = stored === undefined ? undefined : (JSON.parse(stored) as SettingsSnapshot);
  }

  changingRules(step: RuleStep): void {
    if (!needsPlan(step)) {
      this.#outcomes.set(step, undefined);
      return;
    }
    this.flush();
    this.#outcomes.set(step, this.#plan(step));
  }

  changed(event: ConfigEvent): void {
    const { rules, source, file } = event;
    const authors = source === 'file' || source === 'start' ? readAuthors(file) : {};
    if (rules === undefined || this.#outcomes.has(rules)) {
      this.#record(event, authors, rules && this.#outcomes.get(rules));
      return;
    }
    this.flush();
    this.#waiting = {
      record: () => this.#record(event, authors, this.#plan(rules)),
      timer: every(this.#parts.clock, waitStepMs, () => {
        if (this.#parts.isKnown()) this.flush();
      }),
    };
  }

  /** Records a change that waits, with what is known now. */
  flush(): void {
    this.#waiting?.timer.cancel();
    this.#waiting?.record();
    this.#waiting = undefined;
  }

  #plan(step: RuleStep): RuleOutcome {
    const { clock } = this.#parts;
    const inventory = this.#parts.inventory();
    const [before, after] = [step.before, step.after].map(parseRuleValues);
    if (before === undefined || after === undefined) return unknownOutcome([inventory.cluster]);
    const rules = { ...rulesOf(before), moves: inventory.rules.moves };
    const steps = ruleOutcome({ ...inventory, rules }, rulesOf(after));
    const untilMs = clock.monotonicMs() + maxPlanMs;
    while (clock.monotonicMs() < untilMs) {
      const next = steps.next();
      if (next.done === true) return next.value;
    }
    return unknownOutcome([inventory.cluster]);
  }

  #record(event: ConfigEvent, authors: Authors, outcome: RuleOutcome | undefined): void {
    const { loaded, rules, requester } = event;
    const ofSite = rules === undefined ? [] : ruleChanges(rules);
    const values = [...ofSite, ...(loaded === undefined ? [] : this.#settingChanges(loaded))];
    if (requester !== undefined || event.reason !== undefined) {
      this.#append(event, requester?.by, values, outcome);
      return;
    }
    // Several people may have used `syncer config` since the file was last read. The rules have one plan, and one entry.
    const ruleAuthors = ofSite.map(({ key }) => authors[key]);
    const ruleAuthor =
      new Set(ruleAuthors.map((by) => by?.name)).size === 1 ? ruleAuthors[0] : undefined;
    const authorOf = (value: ValueChange) => (value.ofSite ? ruleAuthor : authors[value.key]);
    for (const own of Map.groupBy(values, (value) => authorOf(value)?.name).values()) {
      this.#append(event, own.map(authorOf)[0], own, outcome);
    }
  }

  #settingChanges(loaded: LoadedConfig): readonly ValueChange[] {
    const before = this.#snapshot;
    this.#snapshot = snapshotOf(loaded, before?.salt);
    this.#parts.store.putState(snapshotKey, JSON.stringify(this.#snapshot));
    return before === undefined ? [] : settingChanges(before, this.#snapshot);
  }

  #append(
    { source, requester, reason, version = '' }: ConfigEvent,
    by: Person | undefined,
    values: readonly ValueChange[],
    outcome: RuleOutcome | undefined,
  ): void {
    const { clock, record } = this.#parts;
    const nowMs = Math.floor(clock.nowMs());
    // The time is also the id. A clock that was set back is followed.
    const isTaken = nowMs <= this.#lastMs && this.#lastMs - nowMs < 1_000;
    const timeMs = isTaken ? this.#lastMs + 1 : nowMs;
    this.#lastMs = timeMs;
    const keys = [...new Set(values.map(({ key }) => key))].join(', ');
    const { effects, services } = (values.some(({ ofSite }) => ofSite) ? outcome : undefined) ?? {};
    const obstacles = effects ? obstaclesTo(reachOf(effects), this.#parts.state?.()) : [];
    const sites = [...new Set(obstacles.flatMap((obstacle) => obstacle.sites))];
    const change = {
      id: timeMs.toString(36),
      source,
      values: values.slice(0, maxValues),
      valueCount: values.length,
      effects: effects && sites.length > 0 ? { ...effects, heldBack: { sites } } : effects,
      version,
    };
    record({
      timeMs,
      action: 'configured',
      cluster: '',
      service: '',
      instance: '',
      reason: requester?.reason ?? reason ?? because('configured', { keys }),
      by,
      ...(values.length > 0 && { change, services }),
    });
  }
}

function needsPlan({ before, after }: RuleStep): boolean {
  return differingKeys(before, after).some((key) => key.startsWith('rules.'));
}
