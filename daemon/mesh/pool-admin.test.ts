import { expect, it, onTestFinished } from 'vitest';
import { directoryWith } from './directory/directory.fixture.ts';
import { readCode } from './trust/code.ts';
import { makeSiteKey } from './trust/site-key.ts';
import { consentText } from './trust/statement.ts';
import { silentLogger } from '../support/logger.ts';
import { seededRandom } from '../support/random.ts';
import { VirtualClock } from '../support/virtual-clock.fixture.ts';
import { createPoolAdmin } from './pool-admin.ts';
import { setupWith, tokens } from './security-mode.fixture.ts';
import { transportOf } from './trust/transport.fixture.ts';

it('applies an expulsion that became known while gossip was starting', async () => {
  const setup = await setupWith({ 'cluster-name': 'a' }, 'pool.json');
  const pool = setup.pool!;
  const key = makeSiteKey();
  const secret = Buffer.from(readCode(pool.inviter.invite(['10.0.0.1:2'], 60_000).code).secret);
  const consent = key.sign(consentText('b'));
  pool.inviter.admit(
    { secret, site: 'b', node: 'b', root: key.root, replica: false, consent },
    '10.0.0.2',
  );
  pool.expel('b', true);

  let keys = setup.gossip.keys;
  const gossip = {
    setKeys: async (now: readonly string[]) => void (keys = now),
  };
  const closed: string[] = [];
  const clock = new VirtualClock();
  const desk = createPoolAdmin({
    config: setup.config,
    place: setup,
    directory: directoryWith({}).directory,
    transport: transportOf(pool),
    calls: gossip as never,
    gossip: gossip as never,
    queries: { answer: () => undefined, query: async () => ({ responses: [] }) },
    rpcPort: 2,
    tokens,
    closeSite: (site) => void closed.push(site),
    restart: () => undefined,
    clock,
    random: seededRandom(1),
    logger: silentLogger,
  });
  onTestFinished(() => desk.stop());
  clock.advance(10_000);
  expect({ keys, closed }).toEqual({ keys: [pool.keys[0]?.key], closed: ['b'] });
});
