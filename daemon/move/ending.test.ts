import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Person } from '../../proto/gen/syncer/control/v1/control.ts';
import { MoveReport } from '../../proto/gen/syncer/control/v1/move.ts';
import type { ControlParts } from '../app/control-parts.ts';
import type { StartContext } from '../app/start-context.ts';
import { cancelMove } from './cancel.ts';
import { finishMove } from './finish.ts';
import { secondDirectory, updateMoveRecord } from './record.ts';
import { MoveRun } from './run.ts';

const by = Person.create();
const forced = { dryRun: false, force: true, except: [] };
const move = { from: 'old', to: 'new' };
const reportWith = (state: string) => () =>
  Promise.resolve(MoveReport.create({ verdict: 'yes', from: { state: 'current' }, to: { state } }));

/** The first or the second daemon of a running move. The registry has two copies from the new site. */
function runOf(site: 'old' | 'new', pauses = {}) {
  const first = mkdtempSync(join(tmpdir(), 'syncer-ending-'));
  onTestFinished(() => rmSync(first, { recursive: true }));
  mkdirSync(secondDirectory(first));
  const sites = { from: { name: 'old', kind: 'eureka' }, to: { name: 'new', kind: 'nacos' } };
  updateMoveRecord(first, { current: { ...sites, hasSecond: true, phase: 'running' } });
  const dataDir = site === 'old' ? first : secondDirectory(first);
  const peers = [{ cluster: 'new', link: 'connected', copies: 2 }];
  const status = { cluster: site, move, moves: [move], peers, condition: { state: 'answering' } };
  const closeSite = vi.fn();
  const run = new MoveRun(
    { config: { dataDir }, loggerOf: vi.fn() } as unknown as StartContext,
    {
      site: { cluster: site },
      engine: { status: () => ({ ...status, ...pauses }) },
      closeSite,
    } as unknown as ControlParts,
  );
  return { run, closeSite };
}

it.each([
  ['current', 0],
  ['registry-away', 2],
  ['silent', 2],
])('counts what going back loses if the new site is %s', async (state, onlyNew) => {
  const request = { dryRun: true, force: false };
  expect(await cancelMove(runOf('old').run, request, by, reportWith(state))).toMatchObject({
    onlyNew,
  });
});

it('refuses during a pause of the export to a site that is not heard yet', () => {
  const refusal = (pauses: object) => runOf('old', pauses).run.pauseRefusal()?.message;
  expect(refusal({ exportPausedTo: ['new'] })).toBeUndefined();
  expect(refusal({ exportPausedTo: ['new', 'unheard'] })).toContain('export to unheard is paused');
  expect(refusal({ exportPausedTo: 'all' })).toContain('export to all other sites is paused');
});

it('leaves going back to the first daemon', async () => {
  await expect(
    cancelMove(runOf('new').run, forced, by, reportWith('current')),
  ).rejects.toMatchObject({ code: 'move.elsewhere' });
});

it.each([
  ['finish', finishMove],
  ['cancel', cancelMove],
])('does not %s a move that has ended while the plan was made', async (_, end) => {
  const { run, closeSite } = runOf('old');
  const ending = end(run, forced, by, reportWith('current'));
  run.remember(undefined);
  await expect(ending).rejects.toMatchObject({ code: 'move.busy' });
  expect(closeSite).not.toHaveBeenCalled();
});
