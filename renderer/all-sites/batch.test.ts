import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { ConfigEntry, type ManagedSite } from '../../proto/gen/syncer/control/v1/control.ts';
import { ReviewHeldResponse } from '../../proto/gen/syncer/control/v1/held.ts';
import type { DaemonClient } from '../../proto/ipc/contract.ts';
import { RemoteError } from '../../proto/ipc/verbs.ts';
import { managedOf } from '../../proto/status/fleet.fixture.ts';
import { fleetSites } from '../../proto/status/fleet.ts';
import { textOf } from '../../proto/status/health.ts';
import { asAway } from '../../proto/status/site-report.ts';
import { conditionOf, peerOf } from '../../proto/status/state.fixture.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { defineRunes } from '../lib/runes.fixture.ts';
import { Batch, type Decision } from './batch.svelte.ts';
import {
  dismissDecision,
  heldDecision,
  restartDecision,
  resumeDecision,
  retireDecision,
} from './decisions.ts';
import { settingDecision } from './setting-decision.ts';

beforeAll(defineRunes);
afterAll(() => vi.unstubAllGlobals());

const t = createTranslator('en');
type Answers = Partial<Record<keyof DaemonClient, (body: never) => Promise<unknown>>>;

async function planned(
  decision: Decision,
  sites: ManagedSite[],
  answersOf: (site: string) => Answers,
) {
  const batch = new Batch(fleetSites(sites), t);
  await batch.plan(decision, ({ name }) => answersOf(name) as unknown as DaemonClient);
  return batch;
}

async function resultOf(batch: Batch): Promise<Record<string, string>> {
  await batch.run();
  return Object.fromEntries(batch.rows.map(({ site, status }) => [site.name, status.state]));
}

it('removes at each chosen site only what its own plan has shown', async () => {
  const approve = vi.fn(async (_site: string, _body: unknown) => ({ count: 3 }));
  const sites = [
    managedOf('a'),
    managedOf('bb'),
    managedOf('c'),
    asAway(managedOf('away')),
    { ...managedOf('viewed'), role: 'viewer' },
  ];
  const batch = await planned(heldDecision('hub', 'approve', t), sites, (site) => ({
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
  batch.rows.find(({ site }) => site.name === 'c')!.isChosen = false;
  expect(await resultOf(batch)).toEqual({
    a: 'done',
    bb: 'done',
    c: 'needless',
    away: 'not-done',
    viewed: 'not-done',
  });
  const until = (heldUntilMs: number) => ({
    selection: { group: { cluster: 'hub', originServiceIds: [], heldUntilMs } },
  });
  expect(approve.mock.calls).toEqual([
    ['a', until(1)],
    ['bb', until(2)],
  ]);
});

it('tells a lost answer from a refusal, and restarts edges before their hub', async () => {
  const order: string[] = [];
  const edge = managedOf('timeout');
  edge.report!.dialsOut = true;
  const batch = await planned(
    restartDecision(t),
    [managedOf('away'), managedOf('hub'), edge],
    (site) => ({
      async restart() {
        order.push(site);
        if (site !== 'hub')
          throw new RemoteError({
            code: `manage.${site}`,
            parameters: { site, seconds: 9 },
            message: '',
          });
      },
    }),
  );
  expect(await resultOf(batch)).toEqual({ away: 'not-done', hub: 'done', timeout: 'unconfirmed' });
  expect(order).toEqual(['timeout', 'away', 'hub']);
});

it('does not retire where more copies have arrived since the plan', async () => {
  const copies: Record<string, number> = { a: 2, b: 2 };
  const closed: string[] = [];
  const batch = await planned(
    retireDecision('old', t),
    [managedOf('a'), managedOf('b')],
    (site) => ({
      async retire({ action }: { action: string }) {
        if (action === 'close') closed.push(site);
        return {
          copies: copies[site],
          services: [{ key: { name: 'orders' }, copies: copies[site] }],
        };
      },
    }),
  );
  copies.b = 3;
  expect([await resultOf(batch), closed]).toEqual([{ a: 'done', b: 'not-done' }, ['a']]);
});

it('changes a setting at the version that each plan has read', async () => {
  const entry = ConfigEntry.fromPartial({ key: 'guard.count', valueJson: '5' });
  const applyConfig = vi.fn(async () => ({ problems: [], restartKeys: [] }));
  const batch = await planned(
    settingDecision(entry, '9', t),
    [managedOf('a'), managedOf('b')],
    (site) => ({
      config: async () => ({
        version: site,
        entries: [{ ...entry, valueJson: site === 'a' ? '9' : '7' }],
      }),
      validateConfig: async () => ({ problems: [], losses: [], restartKeys: [] }),
      applyConfig,
    }),
  );
  expect(batch.steps.map(({ text }) => text)).toEqual(['7 → 9']);
  expect(await resultOf(batch)).toEqual({ a: 'needless', b: 'done' });
  expect(applyConfig.mock.calls).toEqual([
    [{ expectedVersion: 'b', changes: [{ key: 'guard.count', valueJson: '9' }] }],
  ]);
});

it('dismisses and resumes only what a site has reported itself', async () => {
  const down = (id: string) => ({
    ...conditionOf('service-down', id),
    text: textOf('reason.verbatim', { text: id, id }),
  });
  const peers = [peerOf('hub', { paused: true })];
  const sites = [
    managedOf('a', { peers, conditions: [down('orders'), down('cart')] }),
    managedOf('b'),
  ];
  const send = vi.fn(async () => ({ dismissed: ['orders'] }));
  for (const decision of [dismissDecision('orders', t), resumeDecision(t)]) {
    const batch = await planned(decision, sites, () => ({ dismissServices: send, resume: send }));
    expect(await resultOf(batch)).toEqual({ a: 'done', b: 'needless' });
  }
  expect(send.mock.calls).toEqual([[{ services: ['orders'] }], [{ cluster: 'hub' }]]);
});

it('leaves out a site that cannot use a new address', async () => {
  const entry = ConfigEntry.fromPartial({ key: 'gossip.join', valueJson: '[]' });
  const sites = [managedOf('ok'), managedOf('failed')];
  const batch = await planned(settingDecision(entry, '["hub:30190"]', t), sites, (result) => ({
    config: async () => ({ version: '1', entries: [entry] }),
    async validateConfig({ withChecks }: { withChecks: boolean }) {
      const checks = withChecks ? [{ address: 'hub:30190', result, detail: 'refused' }] : [];
      return { problems: [], losses: [], restartKeys: [entry.key], trial: { checks } };
    },
    applyConfig: async () => ({ problems: [], restartKeys: [entry.key] }),
  }));
  expect(await resultOf(batch)).toEqual({ ok: 'done', failed: 'not-done' });
});
