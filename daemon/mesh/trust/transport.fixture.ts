// The port of a member of a closed pool, for tests.

import { systemClock } from '../../support/clock.ts';
import { silentLogger as logger } from '../../support/logger.ts';
import { systemRandom as random } from '../../support/random.ts';
import { Transport } from '../transport/transport.ts';
import type { ClosedPool } from './closed-pool.ts';
import { trustIn } from './identify.ts';
import { servePool } from './pool-service.ts';
import type { TokenList } from './shared-tokens.ts';

const noTokens: TokenList = { list: '', learn: () => undefined, onChange: () => () => undefined };

export function transportOf(
  pool: ClosedPool,
  { clock = systemClock, tokens = noTokens, protocols = [] as string[] } = {},
): Transport {
  const closed = { trust: trustIn(pool, clock), protocols };
  const transport = new Transport({ closed, clock, random, logger });
  servePool({ pool, transport, tokens, facts: () => ({ managers: [], older: [] }), logger });
  return transport;
}
