import { writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { managedMachine } from '../../config/live/remote.fixture.ts';
import { because } from '../../model/reason.ts';
import { dataPath } from '../../store/data-dir/table.ts';
import type { ClusterView } from '../operations.ts';
import { replicaCheck, switchFailure } from './switch.ts';

const settings = (mode: string) => `mode: ${mode}\ngossip:\n  bind: 10.0.0.1:30190\n`;

/** A syncer that has begun its switch with version 0.4.0, or with this one. */
function switching(isReleased = false) {
  const machine = managedMachine(settings('cluster'));
  const texts = { former: 'mode: single', candidate: 'mode: cluster' };
  if (isReleased) writeFileSync(dataPath(machine.dataDir, 'switch.json'), '{}');
  else machine.trials.modeSwitch.begin({ by: '', keys: ['mode'], ...texts });
  const watch = (view: () => ClusterView): readonly boolean[] => {
    const ends: boolean[] = [];
    const check = replicaCheck(view, machine.clock);
    machine.start().trials.modeSwitch.watch(check, (hasPassed) => ends.push(hasPassed));
    return ends;
  };
  return { ...machine, watch };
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
])('ends after the restart when %s', (_name, view, afterMs, failure) => {
  for (const isReleased of [false, true]) {
    const { clock, start, watch, text } = switching(isReleased);
    const ends = watch(() => view);
    clock.advance(afterMs - 1);
    expect(ends).toEqual([]);
    clock.advance(600_000);
    const { config, trials } = start();
    expect([config?.mode, ends]).toEqual(failure ? ['single', [false]] : ['cluster', [true]]);
    expect([text(), trials.modeSwitch.keys]).toEqual([settings(config!.mode), []]);
    const shown = switchFailure(trials.modeSwitch.record);
    expect(shown && [shown.reason, shown.detail]).toEqual(failure);
  }
});

it('does not work alone while it is cut off from both others, which elect a leader', () => {
  const { clock, start, watch } = switching();
  for (let crashes = 0; crashes < 5; crashes++) start();
  let view = viewOf(['alive', 'failed', 'failed']);
  const ends = watch(() => view);
  clock.advance(600_000);
  view = viewOf(['alive', 'alive', 'alive']);
  clock.advance(30_000);
  expect(ends).toEqual([]);
  view = viewOf(['alive', 'alive', 'alive'], 'node2');
  clock.advance(500);
  expect([start().config?.mode, ends]).toEqual(['cluster', [true]]);
});

it('stays on trial while a change of a manager is undone', async () => {
  const { start } = switching();
  expect(await start().set({ 'gossip.profile': 'wan' })).toEqual([]);
  expect(start().trials.change.fail(because('trial-refused'))).toBe(true);
  const { config, trials } = start();
  expect(config).toMatchObject({ mode: 'cluster', gossip: { profile: 'lan' } });
  expect(trials.modeSwitch.keys).toEqual(['mode']);
});

it('never turns an established replica into a single syncer', () => {
  const { dataDir, start } = managedMachine(settings('cluster'));
  const failure = { atMs: 7, reason: 'machines', detail: 'node3' };
  expect(start().trials.modeSwitch.fail(because('trial-refused'))).toBe(false);
  writeFileSync(dataPath(dataDir, 'switch.json'), JSON.stringify({ failure }));
  const { config, trials } = start();
  expect(trials.modeSwitch.fail(because('trial-refused'))).toBe(false);
  expect([config?.mode, switchFailure(trials.modeSwitch.record)]).toEqual(['cluster', failure]);
});

it('is not under way if the configuration was never written', () => {
  const { file, start } = switching();
  writeFileSync(file, settings('single'));
  expect(start().trials.modeSwitch.record).toBeUndefined();
});
