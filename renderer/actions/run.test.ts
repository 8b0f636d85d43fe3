import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import type { AnyAction, Daemon } from '../../proto/actions/action.ts';
import { dismiss } from '../../proto/actions/dismiss.ts';
import { decideHeld } from '../../proto/actions/held.ts';
import { resume } from '../../proto/actions/pause.ts';
import { restart } from '../../proto/actions/restart.ts';
import { retire } from '../../proto/actions/retire.ts';
import { changeRule } from '../../proto/actions/rules.ts';
import { rankOf } from '../../proto/actions/run.ts';
import { changeSettings } from '../../proto/actions/settings.ts';
import { upgrade } from '../../proto/actions/upgrade.ts';
import { SyncerError } from '../../proto/errors.ts';
import { ConfigState, ValidateConfigResponse } from '../../proto/gen/syncer/control/v1/control.ts';
import { ReviewHeldResponse } from '../../proto/gen/syncer/control/v1/held.ts';
import { RuleEffects } from '../../proto/gen/syncer/control/v1/rules.ts';
import { RemoteError } from '../../proto/ipc/verbs.ts';
import type { Program } from '../../proto/program/manifest.ts';
import { readRules } from '../../proto/rules/rules-text.ts';
import { managedOf } from '../../proto/status/fleet.fixture.ts';
import { peerOf, stateOf } from '../../proto/status/state.fixture.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { defineRunes } from '../lib/runes.fixture.ts';
import { outcomeOf, Run, type Candidate } from './run.svelte.ts';

beforeAll(defineRunes);
afterAll(() => vi.unstubAllGlobals());

const t = createTranslator('en');
type Answers = Partial<Record<keyof Daemon, (body: any) => Promise<unknown>>>;

async function planned(
  action: AnyAction,
  sites: (string | (Partial<Candidate> & { name: string }))[],
  answersOf: (site: string) => Answers,
) {
  const candidates = sites
    .map((site) => (typeof site === 'string' ? { name: site } : site))
    .map((site) => {
      const cluster = async () => ({ node: site.name, replicas: [] });
      const state = () => Promise.reject(new SyncerError('manage.away', { site: site.name }));
      return { rank: 0, ...site, daemon: { cluster, state, ...answersOf(site.name) } as Daemon };
    });
  const run = new Run(action, candidates, t);
  await run.plan();
  return run;
}

async function resultOf(run: Run<unknown, unknown>): Promise<Record<string, string>> {
  await run.apply();
  return Object.fromEntries(
    run.rows.map(({ site, status }) => [
      site.name,
      'again' in status ? status.again : outcomeOf(status),
    ]),
  );
}

const applied = async () => ({ problems: [], restartKeys: [] });
const configOf = (version: string, key: string, valueJson: string) => async () =>
  ConfigState.fromPartial({ version, entries: [{ key, valueJson, field: {} }] });

it('removes at each chosen site only what its own plan has shown', async () => {
  const approve = vi.fn(async (_site: string, _body: unknown) => ({ count: 3 }));
  const away = { name: 'away', obstacle: new SyncerError('manage.away', { site: 'away' }) };
  const action = decideHeld({ method: 'approve', of: { origin: 'hub', service: '' } });
  const run = await planned(action, ['a', 'bb', 'c', away], (site) => ({
    reviewHeld: async () =>
      ReviewHeldResponse.fromPartial({
        sites: ['other', 'hub'].map((cluster) => ({
          cluster,
          counts: { waiting: 3 },
          lastHeldMs: site.length,
        })),
      }),
    approve: (body) => approve(site, body),
  }));
  expect(approve).not.toHaveBeenCalled();
  run.rows.find(({ site }) => site.name === 'c')!.isChosen = false;
  expect(await resultOf(run)).toEqual({ a: 'done', bb: 'done', c: 'skipped', away: 'not-done' });
  const until = (heldUntilMs: number) => ({
    selection: { group: { cluster: 'hub', originServiceIds: [], heldUntilMs } },
  });
  expect(approve.mock.calls).toEqual([
    ['a', until(1)],
    ['bb', until(2)],
  ]);
});

it('tells a lost answer from a refusal, and restarts edges first and their relay last', async () => {
  const order: string[] = [];
  const edge = managedOf('timeout');
  edge.report!.peers = [{ site: 'away', state: 'in-sync', relay: 'hub' }];
  edge.report!.dialsOut = true;
  const all = [managedOf('hub'), managedOf('away'), edge];
  const sites = all.map(({ name }) => ({ name, rank: rankOf(name, all) }));
  const run = await planned(restart(), sites, (site) => ({
    version: async () => ({ startedMs: order.length }),
    state: async () => ({}),
    async restart() {
      order.push(site);
      if (site !== 'hub')
        throw new RemoteError({
          code: `manage.${site}`,
          parameters: { site, seconds: 9 },
          message: '',
        });
    },
  }));
  expect(await resultOf(run)).toEqual({ away: 'not-done', hub: 'done', timeout: 'unconfirmed' });
  expect(order).toEqual(['timeout', 'away', 'hub']);
});

it('shows the plan again where more copies have arrived', async () => {
  const copies: Record<string, number> = { a: 2, b: 2 };
  const closed: string[] = [];
  const run = await planned(retire('old'), ['a', 'b'], (site) => ({
    async retire({ action }) {
      if (action === 'close') closed.push(site);
      const services =
        action === 'close' ? [] : [{ key: { name: 'orders' }, copies: copies[site] }];
      return { copies: copies[site], services };
    },
  }));
  copies.b = 3;
  expect([await resultOf(run), closed]).toEqual([{ a: 'done', b: 'grown' }, ['a']]);
  expect(run.plans.map(({ summary }) => summary.removes)).toEqual([3]);
  expect([await resultOf(run), closed]).toEqual([{ a: 'done', b: 'done' }, ['a', 'b']]);
});

it('changes a setting at the version that each plan has read', async () => {
  const changes = [{ key: 'guard.count', valueJson: '9' }];
  const applyConfig = vi.fn(applied);
  const run = await planned(changeSettings({ changes, skipsSame: true }), ['a', 'b'], (site) => ({
    config: configOf(site, 'guard.count', site === 'a' ? '9' : '7'),
    validateConfig: async () => ValidateConfigResponse.create(),
    applyConfig,
  }));
  expect(run.plans.map(({ summary }) => summary.lines)).toEqual([['7 → 9']]);
  expect(await resultOf(run)).toEqual({ a: 'skipped', b: 'done' });
  expect(applyConfig.mock.calls).toEqual([[{ expectedVersion: 'b', changes }]]);
});

it('shows the plan again if the settings have changed, and then applies it', async () => {
  const changes = [{ key: 'guard.count', valueJson: '9' }];
  let version = '7';
  const run = await planned(changeSettings({ changes }), ['a'], () => ({
    config: () => configOf(version, 'guard.count', version)(),
    validateConfig: async () => ValidateConfigResponse.create(),
    async applyConfig({ expectedVersion }) {
      if (expectedVersion === version) return applied();
      throw new SyncerError('config.changed-meanwhile', { expected: '7', found: version });
    },
  }));
  version = '8';
  expect(await resultOf(run)).toEqual({ a: 'outdated' });
  expect(run.plans.map(({ summary }) => summary.lines)).toEqual([['8 → 9']]);
  expect(await resultOf(run)).toEqual({ a: 'done' });
});

it('dismisses and resumes only what a site has itself', async () => {
  const send = vi.fn(async () => ({ dismissed: ['orders'], pausedClusters: [] }));
  const down = ['orders', 'cart'].map((id) => ({ id, app: 'shop', name: id, downSinceMs: 1 }));
  for (const action of [dismiss(['orders']), resume()]) {
    const run = await planned(action, ['a', 'b'], (site) => ({
      serviceMatrix: async () => ({ rows: site === 'a' ? down : [] }),
      state: async () => stateOf({ peers: [peerOf('hub', { paused: site === 'a' })] }),
      dismissServices: send,
      resume: send,
    }));
    expect(await resultOf(run)).toEqual({ a: 'done', b: 'skipped' });
  }
  expect(send.mock.calls).toEqual([[{ services: ['orders'] }], [{ cluster: 'hub' }]]);
});

it('leaves out a site that cannot use a new address', async () => {
  const changes = [{ key: 'gossip.join', valueJson: '["hub:30190"]' }];
  const run = await planned(
    changeSettings({ changes, withChecks: true }),
    ['ok', 'failed'],
    (result) => ({
      config: configOf('1', 'gossip.join', '[]'),
      async validateConfig({ withChecks }) {
        const checks = withChecks ? [{ address: 'hub:30190', result, detail: 'refused' }] : [];
        return ValidateConfigResponse.fromPartial({ trial: { checks } });
      },
      applyConfig: applied,
    }),
  );
  expect(await resultOf(run)).toEqual({ ok: 'done', failed: 'skipped' });
});

const hide = (service: string) => ({ match: { service }, action: 'exclude' });

it('says which rule a site loses with its list, and what becomes visible', async () => {
  const changes = [{ key: 'rules.export', valueJson: JSON.stringify([hide('debug')]) }];
  const gains = { services: [{ name: 'printer', title: 'printer', after: 2 }], serviceCount: 1 };
  const run = await planned(changeSettings({ changes }), ['lab-3'], () => ({
    config: configOf('1', 'rules.export', JSON.stringify([hide('printer')])),
    validateConfig: async () => ValidateConfigResponse.create(),
    previewRules: async () => ({
      effects: RuleEffects.fromPartial({ changes: [{ sites: ['hub'], gains }] }),
    }),
  }));
  expect(run.plans[0]?.summary.warnings).toEqual([
    expect.stringMatching(/^lab-3 loses 1 rule: .*printer/),
    expect.stringMatching(/^hub .*: printer$/),
  ]);
});

it('adds and removes a rule, and each site keeps its own', async () => {
  const texts: Record<string, string> = {
    plain: 'rules:\n',
    lab: `rules:\n  export:\n    # Ours.\n    - ${JSON.stringify(hide('printer'))}\n`,
  };
  const change = async (kind: 'first' | 'remove') => {
    const action = changeRule({ kind, direction: 'export', rule: hide('debug'), sentence: '' });
    const run = await planned(action, ['plain', 'lab'], (site) => ({
      rules: async () => ({ version: '1', rules: texts[site], lockedBy: '' }),
      previewRules: async () => ({ problems: [], effects: RuleEffects.create() }),
      applyRules: ({ rules }) => ((texts[site] = rules), applied()),
    }));
    return Object.values(await resultOf(run));
  };
  const lists = () => Object.values(texts).map((text) => readRules(text)?.export);
  expect(await change('first')).toEqual(['done', 'done']);
  expect(lists()).toEqual([[hide('debug')], [hide('debug'), hide('printer')]]);
  expect(await change('first')).toEqual(['skipped', 'skipped']);
  expect(await change('remove')).toEqual(['done', 'done']);
  expect(lists()).toEqual([[], [hide('printer')]]);
  expect(texts.lab).toContain('# Ours.');
});

it('rolls out to one site at a time, relays last, and stops at the first failure', async () => {
  const turns: string[] = [];
  const action: AnyAction = {
    ...resume(),
    reach: () => ({}),
    isRollOut: true,
    plan: async ({ name }) => name,
    describe: (name) => ({ lines: [], kind: name === 'current' ? 'skipped' : undefined }),
    async apply({ name, isLater }) {
      turns.push(isLater === true ? name : `${name} first`);
      await Promise.resolve();
      return turns.push('end') && name;
    },
    report: (name) => ({ lines: [], isIncomplete: name === 'bad' }),
  };
  const run = await planned(
    action,
    [{ name: 'hub', rank: 3 }, 'current', 'good', 'bad', 'later'],
    () => ({}),
  );
  expect(await resultOf(run)).toEqual({
    hub: 'not-done',
    current: 'skipped',
    good: 'done',
    bad: 'not-done',
    later: 'not-done',
  });
  expect(turns).toEqual(['good first', 'end', 'bad', 'end']);
});

it('leaves out a risky site of a roll-out, and takes it last if it is chosen', async () => {
  const turns: string[] = [];
  const action: AnyAction = {
    ...resume(),
    reach: () => ({}),
    isRollOut: true,
    plan: async ({ name }) => name,
    describe: (name) => ({ lines: [], kind: name === 'risky' ? 'risky' : undefined }),
    apply: async ({ name }) => turns.push(name),
    report: () => ({ lines: [] }),
  };
  const run = await planned(action, ['risky', { name: 'hub', rank: 3 }, 'good'], () => ({}));
  expect(run.rows.map(({ isChosen }) => isChosen)).toEqual([false, true, true]);
  run.rows[0]!.isChosen = true;
  await resultOf(run);
  expect(turns).toEqual(['good', 'hub', 'risky']);
});

it('upgrades past a desktop site, and past sites whose registry is down or fails before their turn', async () => {
  const versions: Record<string, string> = {};
  const isDown = (site: string) => site === 'down' || (site === 'later' && 'first' in versions);
  const program = { version: '9.1.0' } as Program;
  const action = upgrade({ program, signed: { manifest: '', signatures: [] }, observeMs: 0 });
  const run = await planned(action, ['desktop', 'down', 'first', 'later', 'last'], (site) => ({
    state: async () => ({ registry: { kind: 'eureka', state: isDown(site) ? '' : 'answering' } }),
    upgradeState: async () => ({ version: versions[site] ?? '0.6.0' }),
    async offerUpgrade() {
      if (site === 'desktop') throw new SyncerError('upgrade.unsupported', { installation: site });
      return { ranges: [] };
    },
    startUpgrade: async () => (versions[site] = program.version),
  }));
  await run.apply();
  expect(run.rows.map(({ status }) => outcomeOf(status)).join(' ')).toBe(
    'skipped not-done done not-done done',
  );
  expect([run.phase, Object.keys(versions)]).toEqual(['over', ['first', 'last']]);
});
