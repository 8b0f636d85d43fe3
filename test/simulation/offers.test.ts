// What a site offers to some sites only, across a restart of its syncer.

import { expect, it } from 'vitest';
import { decodeInstance } from '../../daemon/model/record-codec.ts';
import { defaultRules, type Rules } from '../../daemon/model/rules.ts';
import { seededRandom } from '../../daemon/support/random.ts';
import { VirtualClock } from '../../daemon/support/virtual-clock.fixture.ts';
import { Exporter } from '../../daemon/sync/export/exporter.ts';
import { endedGap } from '../../daemon/sync/export/start-gap.fixture.ts';
import { OfferingLog } from '../../daemon/sync/export/offers.ts';
import { LocalView } from '../../daemon/sync/local/local-view.ts';
import { compileRules } from '../../daemon/sync/rules/rules.ts';
import { MemoryDisk, MemoryStore } from './memory-store.ts';
import { instanceRecord, service } from './one-engine.ts';

const forAll = defaultRules;
const forB: Rules = { ...forAll, export: [{ match: {}, action: 'include', to: ['b'] }] };

/** Each run is one process, in whose registry these instances are. */
function site() {
  const [disk, clock] = [new MemoryDisk(), new VirtualClock()];
  return async (ruled: Rules, ...ids: readonly string[]): Promise<OfferingLog> => {
    const rules = compileRules(ruled);
    const store = new MemoryStore(disk, clock);
    const log = new OfferingLog('a', store);
    if (await log.load(await store.loadState())) log.skipRevisions(seededRandom(1));
    const view = new LocalView();
    const change = {
      services: [service],
      instances: ids.map((id) => decodeInstance(instanceRecord(0, { instanceId: id }).payload)),
      removedInstances: [],
      removedServices: [],
      seenAtMs: 1,
      kept: true,
    };
    view.apply(change);
    const exporter = new Exporter(log, view, rules, endedGap());
    exporter.condition({ state: 'answering' }, 1);
    exporter.changed(change);
    await store.flush();
    return log;
  };
}

function told(log: OfferingLog, siteName: string): readonly string[] | undefined {
  const removed = log.offerFor(siteName).removed?.();
  return removed?.map(({ key }) => key);
}

it('tells a site what left while no syncer ran, if that was offered to it', async () => {
  const run = site();
  await run(forB, '1', '2');
  const log = await run(forB, '1');
  expect([told(log, 'b'), told(log, 'c')]).toEqual([['i/s/2'], []]);
});

it('tells a site that a rule no longer offers it something, also if the rule came with a restart', async () => {
  const run = site();
  await run(forAll, '1');
  const log = await run(forB, '1');
  expect([told(log, 'b'), told(log, 'c')]).toEqual([[], ['i/s/1']]);
  // It must not learn of anything that is only for others.
  const next = await run(forB, '1');
  expect([told(next, 'b'), told(next, 'c')]).toEqual([[], []]);
  await run(forAll, '1');
  expect(told(await run(forB, '1'), 'c')).toEqual(['i/s/1']);
});
