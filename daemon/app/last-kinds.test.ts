import { expect, it } from 'vitest';
import { Emitter } from '../../proto/system/emitter.ts';
import type { StreamStatus } from '../mesh/replication/stream-status.ts';
import { followKinds } from './last-kinds.ts';

it('keeps the kind of a stopped site, also over a restart', async () => {
  const saved = new Map<string, string>();
  const store = { loadState: () => Promise.resolve(saved), putState: saved.set.bind(saved) };
  const changes = new Emitter();
  const streams: StreamStatus[] = [];
  const replication = { streams: () => streams, onChange: changes.on };
  const before = followKinds(replication, store);
  streams.push({ cluster: 'shanghai', registryKind: 'consul' } as StreamStatus);
  changes.emit();
  streams.pop();
  changes.emit();
  const after = followKinds(replication, store);
  await store.loadState();
  expect([before('shanghai'), after('shanghai'), after('lab')]).toEqual(['consul', 'consul', '']);
});
