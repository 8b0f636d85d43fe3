// Actions at a site of three syncers.

import { expect, it } from 'vitest';
import { SyncerError } from '../errors.ts';
import { ConfigState, ValidateConfigResponse } from '../gen/syncer/control/v1/control.ts';
import { textOf } from '../status/health.ts';
import { createTranslator } from '../text/translate.ts';
import type { AnyAction, Daemon, Site } from './action.ts';
import { restart } from './restart.ts';
import { applyAt, planAt } from './run.ts';
import { changeSettings } from './settings.ts';
import { rollBack, undoWaiting } from './undo.ts';

const t = createTranslator('en');
const entries = [
  { key: 'registry.addresses', field: {} },
  { key: 'registry.credentials.password', field: { secret: true } },
  { key: 'rpc.bind', field: {} },
  { key: 'guard.count', field: {}, live: true },
  { key: 'notify.urls', field: { secret: true }, live: true },
];
const undone = { code: 'config-undone', text: textOf('ui.settings.apply') };

/** `a` leads. A syncer that `hangs` never returns from a restart, and one that `undoes` returns without its change. */
function siteOf({
  down = '',
  status = 'failed',
  hangs = '',
  undoes = '',
  fails = '',
  changedOther = '',
  trusted = ['a', 'b', 'c'],
} = {}) {
  const sent: string[] = [];
  let nowMs = 0;
  const daemonOf = (node: string): Daemon => {
    const starts = () => sent.filter((one) => one === `restart ${node}` && node !== hangs).length;
    const replicas = ['a', 'b', 'c'].map((one) => ({
      node: one,
      self: one === node,
      status: one === down ? status : 'alive',
      etcd: 'started',
    }));
    return {
      cluster: async () => ({ mode: 'cluster', node, leader: 'a', replicas }),
      version: async () => ({ startedMs: starts() }),
      state: async () => ({ summary: { conditions: node === undoes && starts() ? [undone] : [] } }),
      restart: async () => sent.push(`restart ${node}`),
      config: async () => ConfigState.fromPartial({ version: node, entries }),
      validateConfig: async () =>
        ValidateConfigResponse.fromPartial({
          values: [{ key: node === changedOther ? 'rpc.bind' : 'notify.urls' }],
        }),
      async rollBackConfig() {
        sent.push(`roll back ${node}`);
        return { version: 'next', problems: [], restartKeys: [] };
      },
      async applyConfig({ expectedVersion, changes }: any) {
        if (node === fails)
          throw new SyncerError('settings.unwritable', { file: 'f.yaml', reason: 'disk full' });
        sent.push(`${node} at ${expectedVersion}: ${changes.map(({ key }: any) => key).join()}`);
        return { version: 'next', problems: [], restartKeys: [] };
      },
    } as unknown as Daemon;
  };
  const clock = { monotonicMs: () => (nowMs += 40_000) };
  const site: Site = { name: 'hub', daemon: daemonOf('a'), replicas: { daemonOf, trusted }, clock };
  return { site, sent };
}

async function outcomeOf(action: AnyAction, { site, sent }: ReturnType<typeof siteOf>) {
  const { plan, summary } = await planAt(action, site, t);
  const { lines, isIncomplete } = (await applyAt(action, site, plan, t)).report;
  return { sent, isIncomplete, text: lines.join(' '), warnings: summary.warnings?.join(' ') };
}

const set = (...keys: string[]) =>
  changeSettings({ changes: keys.map((key) => ({ key, valueJson: '"x"' })) });

it('restarts the replicas one at a time, and the leader last', async () => {
  expect(await outcomeOf(restart(), siteOf())).toMatchObject({
    sent: ['restart c', 'restart b', 'restart a'],
    isIncomplete: false,
  });
});

it('restarts no further replica after one has not returned', async () => {
  expect(await outcomeOf(restart(), siteOf({ hangs: 'c' }))).toMatchObject({
    sent: ['restart c'],
    isIncomplete: true,
    text: expect.stringMatching(/^c is not back.* Not done at a, b\.$/),
  });
});

it('restarts no further replica after one has undone a change', async () => {
  expect(await outcomeOf(restart(), siteOf({ undoes: 'c' }))).toMatchObject({
    sent: ['restart c'],
    isIncomplete: true,
    text: expect.stringContaining(`${t('ui.settings.apply')} Not done at a, b.`),
  });
});

it('gives the keys of the site to each syncer, and rules and the keys of a machine to one', async () => {
  const action = set('registry.addresses', 'rpc.bind', 'guard.count');
  expect(await outcomeOf(action, siteOf())).toMatchObject({
    sent: [
      'a at a: registry.addresses,rpc.bind,guard.count',
      'b at b: registry.addresses',
      'c at c: registry.addresses',
    ],
    isIncomplete: false,
    warnings: expect.stringContaining('so b, c will keep the old value'),
  });
});

it('gives a webhook to each syncer, although it needs no restart', async () => {
  expect(await outcomeOf(set('notify.urls'), siteOf())).toMatchObject({
    sent: ['a at a: notify.urls', 'b at b: notify.urls', 'c at c: notify.urls'],
    isIncomplete: false,
  });
});

it.each([
  [{ down: 'b' }, 'b cannot be reached'],
  [{ trusted: ['a', 'c'] }, 'gets a secret only if you choose it by name'],
  [{ fails: 'b' }, 'disk full'],
])('says why a change is not done at a syncer: %j', async (site, reason) => {
  const { text, isIncomplete } = await outcomeOf(set('notify.urls'), siteOf(site));
  expect(isIncomplete).toBe(true);
  expect(text).toContain('Not done at b.');
  expect(text).toContain(reason);
});

it.each([rollBack, undoWaiting])(
  'goes back only at the syncers that have the same change',
  async (action) => {
    expect(await outcomeOf(action(), siteOf({ changedOther: 'b' }))).toMatchObject({
      sent: ['roll back a', 'roll back c'],
      text: expect.stringContaining('Not done at b. The last changes at b were other ones'),
    });
  },
);

it('is not done with the key of a machine if the site is one of many', async () => {
  const { site, sent } = siteOf();
  expect(await outcomeOf(set('rpc.bind'), { site: { ...site, rank: 0 }, sent })).toMatchObject({
    isIncomplete: true,
    text: expect.stringContaining('Not done at b, c.'),
  });
});

it.each(['failed', 'left'])('names a syncer that has %s', async (status) => {
  for (const action of [restart(), set('registry.addresses')]) {
    expect(await outcomeOf(action, siteOf({ down: 'b', status }))).toMatchObject({
      sent: { length: 2 },
      isIncomplete: true,
      text: expect.stringContaining('Not done at b.'),
    });
  }
});

it.each([
  ['registry.credentials.password', '"x"'],
  ['registry', '{}'],
  ['registry.addresses', '["http://root:x@sc:30100"]'],
])(
  'withholds a secret in %s from those that a manager has invited, also from the leader',
  async (key, valueJson) => {
    const action = changeSettings({ changes: [{ key, valueJson }] });
    expect(await outcomeOf(action, siteOf({ trusted: ['b'] }))).toMatchObject({
      sent: [`b at b: ${key}`],
      isIncomplete: true,
      text: expect.stringContaining('Not done at a, c.'),
    });
    await expect(outcomeOf(action, siteOf({ trusted: [] }))).rejects.toMatchObject({
      code: 'manage.secret-withheld',
    });
  },
);
