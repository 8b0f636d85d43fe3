// What the parts of access.ts are made from.

import type { Person } from '../../model/person.ts';
import type { ConfigInput } from '../input.ts';
import type { LoadedConfig } from '../load.ts';
import type { RuleConfig } from '../rule-values.ts';
import type { Config } from '../schema.ts';
import type { ActiveRules } from './active-rules.ts';
import type { Trials } from './trials.ts';

export interface ConfigAccessOptions {
  /** Loads and checks a configuration as the start of the daemon does (app/load-checked.ts). */
  readonly load: (input: ConfigInput) => LoadedConfig;
  /** What the configuration was loaded from; flags and environment do not change any more. */
  readonly input: ConfigInput;
  readonly loaded: LoadedConfig;
  /** Called with the configuration in force after each change of a live key. */
  readonly onApplied: (config: Config) => void;
  /** Returns how many copies these rules would remove, or 0 if they are too few to ask a person. */
  readonly copiesAtStake?: (rules: RuleConfig) => number;
  /** Whether enough is loaded to count removals. If not, changed rules have no effect yet. */
  readonly knowsLosses?: () => boolean;
  /** Default: those of `loaded`. */
  readonly rules?: ActiveRules;
  /** Who writes the file, if this process is not its daemon. */
  readonly author?: Person;
  /** Only a daemon has them. With their `failure`, `loaded` is the configuration that ran before. */
  readonly trials?: Trials;
}
