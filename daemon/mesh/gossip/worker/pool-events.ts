// The listeners of a pool. A listener that throws must not stop the other listeners, or the pool.

import { Emitter } from '../../../../proto/system/emitter.ts';
import type { Logger } from '../../../support/logger.ts';
import type { GossipPool, PoolEvent } from '../pool.ts';

export interface PoolEvents {
  readonly on: GossipPool['onEvent'];
  readonly emit: (event: PoolEvent) => void;
}

export function createPoolEvents(logger: Logger): PoolEvents {
  const emitter = new Emitter<[PoolEvent]>();
  return {
    emit: emitter.emit,
    on: (listener) =>
      emitter.on((event) => {
        try {
          listener(event);
        } catch (error) {
          logger.error(
            { event: event.type, error: String(error) },
            'a listener of the pool failed',
          );
        }
      }),
  };
}
