import { expect, it } from 'vitest';
import { Registry, type Peer } from '../gen/syncer/control/v1/control.ts';
import { RuleEffects } from '../gen/syncer/control/v1/rules.ts';
import { conditionOf, peerOf, stateOf } from '../status/state.fixture.ts';
import { createTranslator } from '../text/translate.ts';
import type { Action, Daemon, Site } from './action.ts';
import { decideHeld } from './held.ts';
import { arrived, obstacleLines, obstaclesTo, reachOf } from './obstacles.ts';
import { resume } from './pause.ts';
import { applyAt, planAt } from './run.ts';

const t = createTranslator('en');
const stateWith = (peer: Partial<Peer>) => stateOf({ peers: [peerOf('wuhan', peer)] });

it.each<[string, Partial<Peer>, (string | undefined)[]]>([
  ['nothing', {}, [undefined, undefined, undefined]],
  ['a pause of the import', { paused: true }, [undefined, 'paused', 'paused']],
  ['a silence', { link: 'silent' }, ['absent', undefined, 'absent']],
  [
    'its registry',
    { originHealth: 'unknown', originReason: 'unreachable: refused' },
    ['registry_there', undefined, 'registry_there'],
  ],
])('knows which changes are held back by %s', (_name, peer, causes) => {
  const found = ['to', 'of', 'from'].map((way) => obstaclesTo({ [way]: 'all' }, stateWith(peer)));
  expect(found.map(([first]) => first?.cause)).toEqual(causes);
});

it('names the registry here, and an absent site that the state does not list', () => {
  const registry = Registry.fromPartial({ state: 'unknown', reason: 'unreachable' });
  expect(obstacleLines({ to: ['xian'], of: 'all' }, { ...stateWith({}), registry }, t)).toEqual([
    'Held back: the copies from wuhan stay as they are until the registry here is in order again.',
    'Held back: the copies at xian stay as they are until that site is connected again.',
  ]);
});

it('lets a change of status pass a pause, but not an absence', () => {
  const causes = (peer: Partial<Peer>, isStatus: boolean) =>
    obstaclesTo({ from: 'all', isStatus }, stateWith(peer)).map(({ cause }) => cause);
  expect(causes({ paused: true }, false)).toEqual(['paused']);
  expect(causes({ paused: true }, true)).toEqual([]);
  expect(causes({ link: 'silent' }, true)).toEqual(['absent']);
});

it('leaves what is held back out of what has happened', () => {
  const effects = RuleEffects.fromPartial({ changes: [{ sites: ['wuhan', 'xian'] }] });
  const state = stateOf({ peers: [peerOf('wuhan', { link: 'silent' }), peerOf('xian')] });
  const { changes } = arrived(effects, obstaclesTo(reachOf(effects), state));
  expect(changes.map(({ sites }) => sites)).toEqual([['xian']]);
});

async function said<Plan, Result>(action: Action<Plan, Result>, peer: Partial<Peer>) {
  const daemon = {
    state: async () => stateWith(peer),
    approve: async () => ({ count: 1 }),
    resume: async () => ({ pausedAll: false, pausedClusters: [] }),
  } as Partial<Daemon> as Daemon;
  const site = { name: 'beijing', daemon } as Site;
  const { plan, summary } = await planAt(action, site, t);
  return [summary.heldBack, (await applyAt(action, site, plan, t)).report.lines.at(-1)];
}

it('says in the plan and the result of an approval that it waits for a pause', async () => {
  const selections = [{ cluster: 'wuhan' }];
  const of = { origins: ['wuhan'], selections, count: 1, losing: 0, losers: [] };
  const line = 'Held back: the copies from wuhan stay as they are until the pause here ends.';
  expect(await said(decideHeld({ method: 'approve', of }), { paused: true })).toEqual([
    [line],
    line,
  ]);
});

it('says after a pause that its site is still absent', async () => {
  expect(await said(resume('wuhan'), { link: 'silent' })).toEqual([
    undefined,
    'Held back: the copies at and from wuhan stay as they are until that site is connected again.',
  ]);
});

it('says that a retired site is absent, which no list has any more', () => {
  const members = [{ cluster: 'xian', status: 'alive' }];
  expect(obstaclesTo({ from: ['wuhan', 'xian'] }, stateOf({ members }))).toEqual([
    { side: 'here', cause: 'absent', sites: ['wuhan'] },
  ]);
});

it('does not take a withdrawal for an obstacle to its own end', () => {
  const state = stateOf({ peers: [peerOf('wuhan')], conditions: [conditionOf('withdrawn')] });
  state.figures!.withdrawn = true;
  expect(obstaclesTo({ from: 'all' }, state)).toEqual([]);
});
