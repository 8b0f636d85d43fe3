// The configuration of a running daemon, as the control API reads and changes it.

import type { ErrorCode } from '../../../proto/errors.ts';
import type { MessageKey, MessageParameters } from '../../../proto/text/translate.ts';
import type { ConfigProblem, Message } from '../problems.ts';
import type { ConfirmationReason } from '../../store/data-dir/rules-schema.ts';
import type { Config } from '../schema.ts';
import type { Person } from '../../model/person.ts';
import type { Reason } from '../../model/reason.ts';
import type { LoadedConfig } from '../load.ts';
import type { RuleConfig, RuleValues } from '../rule-values.ts';
import type { ValueChange } from '../../../proto/gen/syncer/control/v1/changes.ts';

interface ConfigValue {
  readonly key: string;
  /** Plain data. A secret is `'(hidden)'`. */
  readonly value: unknown;
  /** What the daemon uses instead of a default that does not apply yet. */
  readonly effective?: string | undefined;
  /** `default`, `file …`, `environment …` or `flag …`. */
  readonly source: string;
  /** With the source `derived`: what the value follows. */
  readonly derivedFrom?: string | undefined;
  /** Whether a flag or the environment sets it, so that the control API cannot change it. */
  readonly locked: boolean;
  /** Whether it takes effect without a restart. */
  readonly live: boolean;
  /** A description in each language, for the keys of registry drivers. */
  readonly about?: Readonly<Record<string, string>>;
}

export interface ConfigView {
  /** Differs after every change. */
  readonly version: string;
  /** Empty without a file. */
  readonly file: string;
  readonly values: readonly ConfigValue[];
  readonly previousVersion: string | undefined;
  /** Whether secrets in the file are encrypted with a key that is kept elsewhere. */
  readonly secretsSealed: boolean;
  /** Whether the rules are those of a site, which only the daemon can change reliably. */
  readonly sharesRules?: boolean | undefined;
}

/** `value` is `undefined` to return to the default. */
export interface ConfigEdit {
  readonly key: string;
  readonly value: unknown;
  /** For the key `rules`, in place of `value`: the section as it was typed, with its comments. */
  readonly yaml?: string;
}

/** One error. Its text and remedy are in the error table. */
export interface ConfigError {
  readonly code: ErrorCode;
  /** `expected` is in English. */
  readonly parameters: MessageParameters;
  readonly key: string;
  /** What the key may be. */
  readonly expects?: { readonly key: MessageKey; readonly parameters: MessageParameters };
}

export interface ConfigValidation {
  readonly problems: readonly ConfigError[];
  /** Changed keys that need a restart. */
  readonly restartKeys: readonly string[];
  /** Set if the rules would change. */
  readonly rulesAfter?: RuleConfig;
  /** What would change, if that was asked for. */
  readonly values?: readonly ValueChange[];
  /** What is odd about the file, if that was asked for. */
  readonly notices?: readonly Message[];
  /** Set if the change is on trial: how long the site has to come back. */
  readonly trialSeconds?: number | undefined;
}

export interface ConfigResult extends Omit<ConfigValidation, 'rulesAfter' | 'values'> {
  /** The version that applies afterwards. With problems, it is still the old one. */
  readonly version: string;
}

/** How the configuration file differs from the running configuration. */
export interface ConfigStatus {
  /** Why the present file is not used. Empty if it is. */
  readonly problems: readonly ConfigProblem[];
  /** Keys that differ and wait for a restart. */
  readonly restartKeys: readonly string[];
  /**
   * Copies that changed rules would remove, if there are so many that a person must confirm it.
   * Otherwise 0.
   */
  readonly waiting: number;
  readonly rules?: RulesStatus;
  /** Which change of a manager has failed its trial, and why. */
  readonly undone?: Reason | undefined;
  /** Which sites have not come back after a change that has passed. */
  readonly missing?: Readonly<Record<'by' | 'fields' | 'sites', string | Reason>> | undefined;
}

/** How the rules in force relate to the settings of this syncer and of the other replicas. */
export interface RulesStatus {
  /** Why changed rules that may share more wait for a person. */
  readonly doubt: ConfirmationReason | undefined;
  /** Why changed rules are not in etcd yet. */
  readonly unshared?: string | undefined;
  /** Keys whose settings here are overridden by the rules of the site. */
  readonly overridden: readonly string[];
  /** The replica that changed the rules of the site last. */
  readonly changedAt: string;
  /** Other replicas whose settings are overridden. */
  readonly otherFiles: readonly string[];
  /** Services that are withheld until the rules of this former leader are known. */
  readonly withheld: { readonly node: string; readonly count: number } | undefined;
  /** Whether the rules of the site need a newer version. */
  readonly isUnreadable: boolean;
}

/** Who has asked for a change, and the reason of its entry in the activity log. */
export interface Requester {
  readonly by: Person;
  readonly reason: Reason;
}

export interface RuleStep {
  readonly before: RuleValues;
  readonly after: RuleValues;
}

/** The configuration was read or written, and may differ now. */
export interface ConfigEvent {
  /** As in `RecordedChange`. */
  readonly source: 'request' | 'file' | 'start' | 'syncer';
  readonly file: string;
  /** Missing if only rules have changed. */
  readonly loaded?: LoadedConfig;
  readonly requester?: Requester | undefined;
  /** Why the syncer has made the change by itself. */
  readonly reason?: Reason | undefined;
  /** Set if a request has written the file. */
  readonly version?: string | undefined;
  /** Rules that have come into force. */
  readonly rules?: RuleStep | undefined;
}

export interface ConfigObserver {
  /** Comes while the old rules are still in force. The change may yet fail. */
  changingRules(step: RuleStep): void;
  changed(event: ConfigEvent): void;
}

/** What a rollback returns to: the file before the last change, or the running values of the keys that wait for a restart. */
export type RollBackTo = 'previous' | 'running';

export interface ApplyOptions {
  /** Missing if the syncer changes its own configuration. */
  readonly requester?: Requester | undefined;
  /** Rules that would remove many copies wait for a person. */
  readonly isUnconfirmed?: boolean;
  /** The rules in the file replace those of the site. */
  readonly overwrites?: boolean;
  /** The caller is about to replace the membership in the pool, so the name of the site may change. */
  readonly changesMembership?: boolean;
}

export interface ValidateOptions extends ApplyOptions {
  readonly withValues?: boolean | undefined;
  readonly withNotices?: boolean | undefined;
  /** Judges that rollback in place of the edits. */
  readonly backTo?: RollBackTo | undefined;
}

/** The configuration as the control API reads and changes it. */
export interface ConfigAccess {
  status(): ConfigStatus;
  view(): ConfigView;
  /** The section `rules:` with the values of `view` and the comments of the file. */
  rulesText(): string;
  /** What a start would load after these edits, secrets included; `undefined` if it has problems. `validate` those of a manager first. */
  withEdits(edits: readonly ConfigEdit[]): Config | undefined;
  /** Parses long texts a step at a time, so that `validate` then blocks the thread only briefly. */
  prepare(edits: readonly ConfigEdit[]): Promise<void>;
  validate(edits: readonly ConfigEdit[], how?: ValidateOptions): ConfigValidation;
  /** Returns why this machine could not start after valid edits. `apply` refuses those. */
  tryStart(edits: readonly ConfigEdit[], how?: ApplyOptions): Promise<readonly ConfigError[]>;
  /** Rejects with `config.changed-meanwhile` if `expectedVersion` is not the present one. */
  apply(
    expectedVersion: string,
    edits: readonly ConfigEdit[],
    how?: ApplyOptions,
  ): Promise<ConfigResult>;
  /** Rejects like `apply`. */
  rollBack(expectedVersion: string, requester?: Requester, to?: RollBackTo): Promise<ConfigResult>;
  /** Ends `undone` and `missing` of the status. */
  dismissTrial(): void;
  /** Reports the configuration of the start, and every later change that is made at this syncer. */
  observe(observer: ConfigObserver): void;
}
