// A replica begins to lead, and its view of the registry is older than some copies.

import { expect, it } from 'vitest';
import { defaultRules } from '../../daemon/model/rules.ts';
import { MemoryDisk } from './memory-store.ts';
import { setUp } from './one-engine.ts';

it('keeps the decisions about copies that it has not seen yet, and drops those about copies that are gone', async () => {
  const disk = new MemoryDisk();
  const { clock, registry, start, snapshot } = setUp(disk);
  const first = await start();
  snapshot(first, 10);
  await clock.advanceAsync(2_000);
  snapshot(first, 2, 'e2');
  await clock.advanceAsync(5_000);
  const [unseen = '', gone = ''] = first.held().map(({ id }) => id);
  await first.keep({ ids: [unseen, gone] }, undefined);
  void first.stop(0);
  await clock.advanceAsync(1_000);

  const { service, instances } = [...registry.services.values()][0]!;
  const copy = instances.get(unseen)!.instance;
  for (const id of [unseen, gone]) registry.unregister(service.serviceId, id);
  const listeners: (() => void)[] = [];
  const role = {
    role: 'follower' as 'follower' | 'leader',
    epoch: 2,
    onChange(listener: () => void) {
      listeners.push(listener);
      return () => undefined;
    },
  };
  const second = await start(2, disk, defaultRules, role);
  snapshot(second, 2, 'e2');
  role.role = 'leader';
  for (const listener of listeners) listener();
  await clock.advanceAsync(1_000);
  // Its next reading shows the copy.
  registry.register(service.serviceId, copy);
  await clock.advanceAsync(15_000);

  const kept = second.held().filter(({ decision }) => decision === 'keep');
  expect(kept.map(({ id }) => id)).toEqual([unseen]);
  expect(instances.has(unseen)).toBe(true);
});
