// The settings and dependencies of a serf member.

import type { Clock } from '../../../support/clock.ts';
import type { Logger } from '../../../support/logger.ts';
import type { Random } from '../../../support/random.ts';
import type { MemberlistConfig } from '../memberlist/config.ts';
import type { MemberlistOptions, MemberlistPort } from '../memberlist/memberlist.ts';
import type { PlaintextPolicy, PoolEvent } from '../pool.ts';
import type { OpenTransport } from '../transport/transport.ts';
import type { CoalesceSettings } from './event-coalescing.ts';
import type { Retention } from './members.ts';
import type { Tags } from './tags.ts';

export interface SerfOptions {
  readonly tags: Tags;
  readonly memberlist: MemberlistConfig;
  readonly createMemberlist: (options: MemberlistOptions) => MemberlistPort;
  readonly openTransport: OpenTransport;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly onEvent: (event: PoolEvent) => void;
  readonly keyringFile?: string | undefined;
  readonly plain?: PlaintextPolicy | undefined;
  readonly snapshotFile?: string | undefined;
  readonly rejoinAfterLeave?: boolean;
  readonly retention?: Retention;
  /** How events are combined. By default, each is delivered at once. */
  readonly coalesce?: CoalesceSettings;
}
