// A site that changes all the time stores its export and its mapping late, so a power cut loses what peers have seen.

import { expect, it } from 'vitest';
import { startPool } from './two-sites.ts';

/** From the return on, neither site stores changes of instances. */
async function startBusyPool() {
  const pool = await startPool();
  const { home, other, orders, run, after } = pool;
  for (let each = 0; each < 8; each += 1) run('stock');
  await after(10);
  home.disk.bytesPerCommit = other.disk.bytesPerCommit = 10_000_000;
  orders.stop();
  await after(10);
  const removed: string[] = [];
  other.registry.onRemoval = ({ endpoints }) => void removed.push(...endpoints);
  const copies = (): number =>
    [...other.registry.services.values()].reduce((sum, { instances }) => sum + instances.size, 0);
  return { ...pool, removed, copies };
}

it.each([
  ['is new', 1],
  ['is new', 2],
  ['has a stored tombstone', 1],
])('waits for a slow application that %s, after %i power cuts', async (kind, cuts) => {
  const { home, orders, run, after, removed, copies } = await startBusyPool();
  if (kind !== 'is new') orders.start();
  const slow = kind === 'is new' ? run('stock') : orders;
  await after(10);
  expect(copies()).toBe(10);
  expect(home.disk.exported?.keys.has(`i/${slow.serviceId}/${slow.instanceId}`)).toBe(false);
  slow.stall(20_000);
  for (let cut = 0; cut < cuts; cut += 1) {
    await home.crash(() => home.registry.restart(false));
    await after(1);
  }
  await after(180);
  expect([removed, copies(), home.engine.condition.state]).toEqual([[], 10, 'answering']);
});

it('does not wait if the registry has kept its data, and removes what has left meanwhile', async () => {
  const { home, run, after, removed } = await startBusyPool();
  const brief = run('stock');
  await after(10);
  await home.crash(() => brief.stop());
  await after(10);
  expect(removed).toEqual([brief.endpoint]);
});

it('lets no peer resume at a revision that was lost, also after another restart', async () => {
  const { home, run, after } = await startBusyPool();
  run('stock');
  await after(10);
  const { epoch, revision } = home.engine.exportSource;
  for (const how of ['crash', 'restart'] as const) {
    await home[how]();
    await after(10);
    expect(home.engine.exportSource.since({ epoch, revision }, 1)).toBeUndefined();
  }
});

it('writes no second copy of an instance whose mapping was lost', async () => {
  const { other, run, after, removed, copies } = await startBusyPool();
  run('stock');
  await after(10);
  expect(other.disk.mappings.size).toBe(9);
  await other.crash();
  await after(20);
  expect([removed, copies(), other.disk.mappings.size]).toEqual([[], 10, 10]);
});

it('keeps a pause', async () => {
  const { other, after } = await startBusyPool();
  other.engine.pause('home');
  await after(0.1);
  expect(other.disk.state.has('paused/home')).toBe(true);
});

it('does not count the time since the last save as silence of a peer', async () => {
  const { other, link, after } = await startPool();
  await after(240);
  link.cut = true;
  await other.crash(() => after(120));
  // The grace is ten minutes.
  await after(470);
  expect(other.engine.status().foreignInstances).toBe(2);
  await after(150);
  expect(other.engine.status().foreignInstances).toBe(0);
});

it('stores an idle site every five minutes', async () => {
  const { other, after } = await startPool();
  const stored = new Set<string | undefined>();
  for (let minute = 0; minute < 12; minute += 1) {
    stored.add(other.disk.state.get('alive'));
    await after(60);
  }
  expect(stored.size).toBe(3);
});
