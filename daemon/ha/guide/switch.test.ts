import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { silentLogger } from '../../support/logger.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import type { ClusterView } from '../operations.ts';
import { ModeSwitch, type SwitchOptions } from './switch.ts';

function machine() {
  const dataDir = mkdtempSync(path.join(tmpdir(), 'switch-'));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const file = { mode: 'single', isReadOnly: false };
  const clock = new VirtualClock();
  const configAccess: SwitchOptions['configAccess'] = {
    view: () => ({ version: '', file: '', values: [], previousVersion: '', secretsSealed: false }),
    async apply(version, [edit]) {
      if (file.isReadOnly) throw new Error('read-only');
      file.mode = String(edit?.value);
      return { version, problems: [], restartKeys: [] };
    },
  };
  const start = () => new ModeSwitch({ dataDir, configAccess, clock, logger: silentLogger });
  return { file, clock, start };
}

const viewOf = (statuses: readonly string[], leader?: string) =>
  ({
    leader: leader === undefined ? undefined : { node: leader },
    etcd: { state: leader === undefined ? 'forming' : 'answering', detail: 'no answer' },
    replicas: statuses.map((status, at) => ({ node: `node${at + 1}`, status })),
  }) as unknown as ClusterView;

it.each([
  ['it joins', viewOf(['alive', 'alive', 'alive'], 'node2'), 500, undefined],
  ['a machine is lost', viewOf(['alive', 'alive', 'failed']), 10_000, ['machines', 'node3']],
  ['it cannot join etcd', viewOf(['alive', 'alive', 'alive']), 90_000, ['etcd', 'no answer']],
])('ends after the restart when %s', async (_name, view, afterMs, failure) => {
  const { file, clock, start } = machine();
  await start().begin();
  const ends: boolean[] = [];
  start().watch(
    () => view,
    (hasSucceeded) => ends.push(hasSucceeded),
  );
  clock.advance(afterMs - 1);
  await setImmediate();
  expect([file.mode, ends]).toEqual(['cluster', []]);
  clock.advance(600_000);
  await setImmediate();
  expect([file.mode, ends]).toEqual(failure ? ['single', [false]] : ['cluster', [true]]);
  const later = start();
  expect(later.isUnderWay).toBe(false);
  expect(later.failure && [later.failure.reason, later.failure.detail]).toEqual(failure);
});

it('does not work alone while it is cut off from both others, which elect a leader', async () => {
  const { file, clock, start } = machine();
  await start().begin();
  let view = viewOf(['alive', 'failed', 'failed']);
  const ends: boolean[] = [];
  start().watch(
    () => view,
    (hasSucceeded) => ends.push(hasSucceeded),
  );
  await clock.advanceAsync(600_000);
  view = viewOf(['alive', 'alive', 'alive']);
  await clock.advanceAsync(30_000);
  expect([file.mode, ends]).toEqual(['cluster', []]);
  view = viewOf(['alive', 'alive', 'alive'], 'node2');
  await clock.advanceAsync(500);
  expect([file.mode, ends]).toEqual(['cluster', [true]]);
});

it('never turns an established replica into a single syncer', async () => {
  const { file, start } = machine();
  file.mode = 'cluster';
  expect(await start().abandon('etcd', '')).toBe(false);
  expect(file.mode).toBe('cluster');
});

it('does not begin if the configuration cannot be written', async () => {
  const { file, start } = machine();
  file.isReadOnly = true;
  await expect(start().begin()).rejects.toThrow('read-only');
  expect(start().isUnderWay).toBe(false);
});
