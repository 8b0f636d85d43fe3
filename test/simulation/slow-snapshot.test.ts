// While a snapshot arrives, the old instances and their replacements are known together. That is no rise, so the end of
// the snapshot is no loss.

import { expect, it } from 'vitest';
import { encodeService } from '../../daemon/model/record-codec.ts';
import { instanceRecord, record, service, setUp } from './one-engine.ts';

it.each([
  { exported: 16, left: 16, what: 'removes replaced copies' },
  { exported: 10, left: 18, what: 'still holds a mass loss' },
])('$what after a snapshot that took a while', async ({ exported, left }) => {
  const { clock, start, snapshot, beat, copies } = setUp();
  const engine = await start();
  snapshot(engine, 16);
  await clock.advanceAsync(3_000);
  const sink = engine.peer('b');
  sink.setStreamState('silent', '');
  await clock.advanceAsync(20_000);

  const position = { epoch: 'next', revision: 100 };
  sink.setStreamState('connected', '');
  sink.snapshotBegin(position);
  const records = Array.from({ length: exported }, (_, index) => instanceRecord(8 + index));
  sink.upsert([record('s/s', encodeService(service), 1), ...records], clock.nowMs());
  await clock.advanceAsync(100);
  sink.snapshotEnd(position, { state: 'healthy', reason: '' });
  for (let second = 0; second < 10; second++) {
    beat(engine, 'next');
    await clock.advanceAsync(1_000);
  }
  expect(copies()).toBe(left);
  void engine.stop(0);
  await clock.advanceAsync(1_000);
});
