// Starts our members and real agents for the tests in this folder, and stops them after each test.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type {
  GossipPool,
  MemberStatus,
  PoolEvent,
  PoolSettings,
} from '../../../daemon/mesh/gossip/pool.ts';
import { createGossipPool } from '../../../daemon/mesh/gossip/worker/worker-pool.ts';
import { systemClock } from '../../../daemon/support/clock.ts';
import { silentLogger } from '../../../daemon/support/logger.ts';
import { MemberProcess } from '../../support/member-process.ts';
import { memberSettings } from '../../support/member-settings.ts';
import { poll } from '../../support/poll.ts';
import { SerfAgent, type SerfAgentOptions } from '../../support/serf-agent.ts';

/**
 * How long news may take to reach all members. Gossip takes a second, but can miss a member. It then learns the news
 * from a push/pull, which every member makes with a random other one every 30 s.
 */
export const spreadMs = 100_000;
/** How long it may take until all members notice a failure. */
export const detectionMs = 90_000;

/** Creates a directory for this test. */
export async function directory(): Promise<string> {
  const path = await mkdtemp(join(tmpdir(), 'gossip-'));
  onTestFinished(() => rm(path, { recursive: true, force: true }));
  return path;
}

/** Returns settings for one of our members, on loopback. */
export function settingsOf(node: string, changes: Partial<PoolSettings> = {}): PoolSettings {
  return memberSettings(node, {
    tags: { 'syncer-cluster-name': `cluster of ${node}` },
    ...changes,
  });
}

/** One of our members, whose engine runs in a worker thread. */
export interface Ours {
  readonly node: string;
  readonly pool: GossipPool;
  readonly address: string;
  readonly events: PoolEvent[];
  statusOf(node: string): MemberStatus | undefined;
}

export async function startOurs(node: string, changes: Partial<PoolSettings> = {}): Promise<Ours> {
  const pool = createGossipPool(settingsOf(node, changes), {
    logger: silentLogger,
    clock: systemClock,
  });
  const events: PoolEvent[] = [];
  pool.onEvent((event) => events.push(event));
  pool.answer('who', () => Buffer.from(node));
  onTestFinished(() => pool.close());
  const { host, port } = await pool.start();
  return {
    node,
    pool,
    address: `${host}:${port}`,
    events,
    statusOf: (name) => pool.members().find((member) => member.name === name)?.status,
  };
}

export async function startAgent(
  node: string,
  options: Omit<SerfAgentOptions, 'node'> = {},
): Promise<SerfAgent> {
  const agent = await SerfAgent.start({
    eventHandlers: ['query:who=cat > /dev/null; printf %s "$SERF_SELF_NAME"'],
    ...options,
    node,
  });
  onTestFinished(() => agent.kill());
  return agent;
}

/** Starts a process for our members that a test wants to kill. */
export function startProcess(): MemberProcess {
  const process = new MemberProcess();
  onTestFinished(() => process.kill());
  return process;
}

/** Waits until our member sees these statuses. */
export async function weSee(
  ours: Ours,
  expected: Readonly<Record<string, MemberStatus>>,
  limitMs = spreadMs,
): Promise<void> {
  await poll(() => {
    for (const [node, status] of Object.entries(expected)) {
      const seen = ours.statusOf(node);
      if (seen !== status) throw new Error(`${ours.node} sees ${node} ${seen ?? 'not at all'}`);
    }
    return true;
  }, limitMs);
}

/** Waits until an agent sees these statuses. */
export async function agentSees(
  agent: SerfAgent,
  expected: Readonly<Record<string, string>>,
  limitMs = spreadMs,
): Promise<void> {
  await poll(
    async () => {
      const members = await agent.members();
      for (const [node, status] of Object.entries(expected)) {
        const seen = members.find(({ name }) => name === node)?.status;
        if (seen !== status) throw new Error(`${agent.node} sees ${node} ${seen ?? 'not at all'}`);
      }
      return true;
    },
    limitMs,
    300,
  );
}

/** Starts a pool of three agents and three of our members. Members of each kind join through the other kind. */
export async function startSix(): Promise<{ agents: SerfAgent[]; ours: Ours[] }> {
  const agents = await Promise.all(
    ['serf-1', 'serf-2', 'serf-3'].map((node) => startAgent(node, { tags: { side: 'go' } })),
  );
  const ours = await Promise.all(['ours-1', 'ours-2', 'ours-3'].map((node) => startOurs(node)));
  const [first] = agents as [SerfAgent];
  const [one, two, three] = ours as [Ours, Ours, Ours];
  await one.pool.join([first.address]);
  await agents[1]?.run('join', one.address);
  await two.pool.join([one.address]);
  await agents[2]?.run('join', two.address);
  await three.pool.join([agents[2]?.address ?? '']);
  const all = Object.fromEntries([...agents, ...ours].map(({ node }) => [node, 'alive' as const]));
  await Promise.all([
    ...ours.map((member) => weSee(member, all)),
    ...agents.map((agent) => agentSees(agent, all)),
  ]);
  return { agents, ours };
}
