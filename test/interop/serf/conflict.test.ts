// Two members with the same name, in a pool with real serf agents.

import { describe, expect, it } from 'vitest';
import { poll } from '../../support/poll.ts';
import { serfUnavailable } from '../../support/serf-agent.ts';
import { agentSees, spreadMs, startAgent, startOurs, weSee } from './pool-of-six.ts';

const missing = serfUnavailable();

describe.skipIf(missing !== undefined)(
  `a name conflict${missing ? ` (skipped: ${missing})` : ''}`,
  () => {
    it('shuts down our member by majority if it came last, and is reported on both sides', async () => {
      const agents = await Promise.all(['serf-1', 'serf-2'].map((node) => startAgent(node)));
      const holder = await startOurs('twin');
      for (const agent of agents) await agent.run('join', holder.address);
      await weSee(holder, { 'serf-1': 'alive', 'serf-2': 'alive' });
      for (const agent of agents) await agentSees(agent, { twin: 'alive' });
      const newcomer = await startOurs('twin');
      await newcomer.pool.join([agents[0]?.address ?? '']);
      const evicted = await poll(
        () => newcomer.events.find((event) => event.type === 'evicted'),
        spreadMs,
      );
      expect(evicted).toMatchObject({ detail: expect.stringContaining('twin') });
      for (const side of [holder, newcomer]) {
        const problem = await poll(
          () =>
            side.events.find(
              (event) => event.type === 'problem' && event.problem.code === 'name-conflict',
            ),
          spreadMs,
        );
        expect(problem).toMatchObject({ problem: { source: 'twin' } });
      }
      for (const agent of agents) {
        const twin = (await agent.members()).find(({ name }) => name === 'twin');
        expect(twin).toMatchObject({ addr: holder.address, status: 'alive' });
      }
      expect(holder.events.some((event) => event.type === 'evicted')).toBe(false);
    });

    it('shuts down an agent if it came last', async () => {
      const agent = await startAgent('serf-1');
      const holder = await startOurs('twin');
      const other = await startOurs('ours-2');
      await holder.pool.join([agent.address]);
      await other.pool.join([agent.address]);
      await weSee(other, { twin: 'alive', 'serf-1': 'alive' });
      const newcomer = await startAgent('twin');
      // The agent may have ended before its command gets an answer.
      await newcomer.run('join', other.address).catch(() => undefined);
      await poll(
        () => (newcomer.log.includes('minority in name conflict') ? true : undefined),
        spreadMs,
      );
      await weSee(other, { twin: 'alive' });
      await agentSees(agent, { twin: 'alive' });
    });
  },
);
