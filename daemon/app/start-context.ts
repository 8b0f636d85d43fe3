// What every step of a syncer's start is given.

import type { LogSource } from '../../proto/log/log-ring.ts';
import type { DemoAccess } from '../api/control/demo.ts';
import type { ConfigInput } from '../config/input.ts';
import type { ActiveRules } from '../config/live/active-rules.ts';
import type { Trials } from '../config/live/trials.ts';
import type { ConfigAccess } from '../config/live/types.ts';
import type { RetiredValues } from '../config/retired.ts';
import type { Config } from '../config/schema.ts';
import type { Clock } from '../support/clock.ts';
import type { Logger } from '../support/logger.ts';
import type { Random } from '../support/random.ts';
import type { Webhooks } from './webhooks.ts';

/** What a syncer needs in addition to its configuration. */
export interface SyncerDependencies {
  readonly version: string;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly logs: LogSource;
  readonly configAccess: ConfigAccess;
  readonly trials: Trials;
  /** What the configuration was loaded from. A move needs it for the settings of the second daemon. */
  readonly input?: ConfigInput;
  /** A replica shares them with the others. */
  readonly rules?: ActiveRules;
  readonly retired?: RetiredValues | undefined;
  /** Set at a sample site. */
  readonly demo?: DemoAccess | undefined;
}

/** Why a syncer ends by itself. `refused`: a replica cannot continue. */
export type ExitReason =
  | 'shutdown'
  | 'restart'
  | 'leave'
  | 'upgrade'
  | 'evicted'
  | 'refused'
  | 'dismissed';

export interface StartContext extends SyncerDependencies {
  readonly config: Config;
  readonly random: Random;
  readonly webhooks: Webhooks;
  readonly loggerOf: (part: string) => Logger;
  /** Adds a step to the shutdown, which runs its steps in reverse order, also after a failed start. */
  readonly onStop: (name: string, stop: () => void | Promise<void>) => void;
  readonly requestExit: (reason: ExitReason) => void;
}
