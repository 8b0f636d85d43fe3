// What the store alone writes once its tables are full, with all checkpoints. That takes a daemon a day to reach, so the
// store gets the writes of a site on a virtual clock.

import { randomUUID } from 'node:crypto';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { addressed, because } from '../../../daemon/model/reason.ts';
import type { Store } from '../../../daemon/store/ports.ts';
import { openSqliteStore } from '../../../daemon/store/sqlite/store.ts';
import { silentLogger } from '../../../daemon/support/logger.ts';
import { randomInt, seededRandom } from '../../../daemon/support/random.ts';
import { VirtualClock } from '../../../daemon/support/virtual-clock.fixture.ts';
import { ExportLog } from '../../../daemon/sync/export/export-log.ts';
import { goal, type BenchContext, type Goal } from '../bench.ts';
import { diskKb } from '../process-load.ts';
import { round } from '../statistics.ts';

/** The audit log is full after 14 hours. */
const fillHours = 16;
const measuredHours = 12;

interface Ids {
  readonly serviceId: string;
  readonly instanceId: string;
}
/** Returns the function that stores that an instance has come or gone. */
type Site = (store: Store) => (ids: Ids, isNew: boolean, nowMs: number) => void;

const newId = (): string => randomUUID().replaceAll('-', '');

const exporting: Site = (store) => {
  const log = new ExportLog('beijing', store);
  log.adoptEpoch(newId());
  return ({ serviceId, instanceId }, isNew, nowMs) => {
    const key = `i/${serviceId}/${instanceId}`;
    if (isNew) log.upsert('instance', key, Buffer.from(key), nowMs);
    else log.remove(key, 'tombstone', nowMs);
  };
};

const importing: Site = (store) => (ids, isNew, timeMs) => {
  const cluster = 'beijing';
  const origin = { cluster, originServiceId: ids.serviceId, originInstanceId: ids.instanceId };
  const copy = {
    ...ids,
    domain: 'default',
    project: 'default',
    hash: timeMs,
    leaseSeconds: 86_400,
  };
  if (isNew) store.putMapping({ ...origin, ...copy });
  else store.deleteMapping(origin);
  const reason = addressed(because('written', { revision: timeMs }), ['rest://10.20.30.40:8080']);
  const about = { cluster, service: 'order-service', instance: ids.instanceId };
  store.audit.append({ timeMs, action: isNew ? 'created' : 'removed', ...about, reason });
};

export async function measureStoreDays({ signal, say }: BenchContext): Promise<readonly Goal[]> {
  const goals = [];
  for (const instances of [500, 10_000]) {
    for (const [name, site] of Object.entries({ exporting, importing })) {
      const figure = `the full store of the ${name} site with ${instances} instances, MB a day`;
      const measured = await mbPerDay(site, instances, signal);
      say(`${figure}: ${measured}`);
      goals.push(goal(figure, { atMost: 500 }, measured));
    }
  }
  return goals;
}

async function mbPerDay(site: Site, instances: number, signal: AbortSignal): Promise<number> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'syncer-bench-'));
  await using stack = new AsyncDisposableStack();
  const [clock, random] = [new VirtualClock(), seededRandom(1)];
  const store = await openSqliteStore(
    { directory: folder.path },
    { clock, random, logger: silentLogger },
  );
  stack.defer(() => store.close());
  const change = site(store);
  const running = Array.from({ length: instances }, () => ({
    serviceId: newId(),
    instanceId: newId(),
  }));
  for (const ids of running) change(ids, true, clock.nowMs());
  const replaceFor = async (hours: number): Promise<void> => {
    for (let count = 0; count < hours * 7_200; count += 1) {
      signal.throwIfAborted();
      const ids = running[randomInt(random, instances)]!;
      change(ids, false, clock.nowMs());
      ids.instanceId = newId();
      change(ids, true, clock.nowMs());
      clock.advance(500);
      // A read waits for the running transaction, and causes none.
      if (count % 20 === 0) await store.audit.read({ limit: 0 });
    }
  };
  await replaceFor(fillHours);
  const beforeKb = diskKb(process.pid);
  await replaceFor(measuredHours);
  return round((((diskKb(process.pid) - beforeKb) * 1024) / 1e6) * (24 / measuredHours));
}
