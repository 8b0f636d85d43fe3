// The parts that belong to one memberlist.

import type { Clock } from '../../../support/clock.ts';
import type { Random } from '../../../support/random.ts';
import type { Transport } from '../transport/transport.ts';
import type { Envelope } from '../wire/datagram.ts';
import type { AckTable } from './acks.ts';
import type { Awareness } from './awareness.ts';
import type { TransmitLimitedQueue } from './broadcast-queue.ts';
import type { MemberlistConfig } from './config.ts';
import type { Counters } from './counters.ts';
import type { Delegates } from './delegate.ts';
import type { NodeTable } from './node-table.ts';
import type { Packets } from './packets.ts';
import type { StallAwareTimerOptions } from './timeouts.ts';
import type { StateRules } from './state.ts';
import type { InputErrorLog } from './input-errors.ts';

export interface Core {
  readonly config: MemberlistConfig;
  readonly clock: Clock;
  readonly random: Random;
  readonly delegates: Delegates;
  readonly transport: Transport;
  readonly nodes: NodeTable;
  readonly rules: StateRules;
  readonly broadcasts: TransmitLimitedQueue;
  readonly awareness: Awareness;
  readonly acks: AckTable;
  readonly packets: Packets;
  readonly counters: Counters;
  readonly inputErrors: InputErrorLog;
  readonly timerOptions: StallAwareTimerOptions;
  /** Returns the current keys and rules for messages that are sent and received. */
  readonly envelope: () => Envelope;
}
