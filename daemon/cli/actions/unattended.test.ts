// What a script gets from each action: the exit code, the JSON, and whether anything was done.

import { beforeEach, describe, expect, it } from 'vitest';
import { cliFixture } from '../run-cli.fixture.ts';

const { backend, run } = cliFixture();
const given = backend as any;
const order = (text: string): void => void backend.orders.push(text);
const manager = {
  site: 'ops',
  role: 'viewer',
  key: 'K',
  createdMs: 0,
  inPool: true,
  formerNames: [],
};
const orders = { app: 'shop', name: 'orders', version: '1.0.0', environment: '' };
const loss = { service: 'shop/orders 1.0.0', cluster: '', count: 2 };
const { planInSteps } = backend.engine;

given.engine.planInSteps = function* (rules: never) {
  return {
    ...(yield* planInSteps(rules)),
    withdrawn: [{ service: orders, count: 2 }],
  };
};
given.fleet = {
  managers: {
    list: () => [manager],
    allow: ({ dryRun }: { dryRun: boolean }) => {
      if (!dryRun) order('allow');
      return manager;
    },
    revoke: () => order('revoke'),
  },
  sites: { list: () => [], onChange: () => () => undefined },
  unheard: { list: () => [] },
};

beforeEach(() => {
  let isClosed = false;
  let isOver = false;
  const restart = (text: string): void => {
    order(text);
    given.identity.startedMs = backend.identity.startedMs + 1;
  };
  const endMove = async ({ dryRun }: { dryRun: boolean }) => {
    if (!dryRun) order('move');
    isOver = !dryRun;
    return { steps: [] };
  };
  const key = {
    domain: '',
    project: '',
    environment: '',
    app: 'shop',
    name: 'orders',
    version: '1',
  };
  const pool = {
    standing: 'closed',
    sites: ['shanghai'],
    waiting: [],
    expelledBy: '',
    expelled: [],
  };
  Object.assign(given, {
    restart: () => restart('restart'),
    rename: async (_name: string, dryRun: boolean) => {
      if (!dryRun) restart('rename');
    },
    closeSite(_site: string, isOpen: boolean) {
      order(isOpen ? 'reopen' : 'close');
      isClosed = true;
    },
  });
  given.engine.stopWaiting = async () => (order('stop waiting'), true);
  given.engine.closing = () => (isClosed ? [] : [{ ...key, copies: 3, isRemoved: true }]);
  given.poolAdmin.view = () => pool;
  Object.assign(given.moves, {
    finish: endMove,
    cancel: endMove,
    finished: () => (isOver ? { finishedMs: 1, backup: '' } : undefined),
  });
  given.config.validate = () => ({
    problems: [],
    restartKeys: [],
    rulesAfter: { rules: {}, calls: {} },
  });
  given.config.apply = async () => (
    order('apply'),
    { version: 'v2', problems: [], restartKeys: [] }
  );
});

/** `acts` never asks at one site. Without a terminal and `--yes`, `asks` does nothing and fails. */
const table: readonly [line: string, kind: 'acts' | 'asks', notDone: object, done: object][] = [
  ['pause', 'acts', {}, { pausedAll: false, pausedClusters: [] }],
  ['resume', 'acts', {}, { pausedAll: false, pausedClusters: [] }],
  ['restart', 'acts', {}, { node: 'bj-1', restarted: true }],
  ['held approve --all', 'acts', {}, { count: 1 }],
  ['held keep --all', 'acts', {}, { count: 1 }],
  ['stop-waiting', 'acts', {}, { ended: true }],
  ['retire wuhan --undo', 'acts', {}, { reopened: true }],
  ['managers revoke ops', 'acts', {}, { revoked: 'ops' }],
  [
    'retire wuhan',
    'asks',
    { done: false, copies: 3 },
    { done: true, planned: { copies: 3 }, left: { copies: 0 } },
  ],
  [
    'withdraw',
    'asks',
    { done: false, copies: 3 },
    { done: true, planned: { copies: 3 }, left: { copies: 0 } },
  ],
  ['move finish', 'asks', { done: false, steps: [] }, { done: true, finished: { finishedMs: 1 } }],
  ['move cancel', 'asks', { done: false, steps: [] }, { done: true, steps: [] }],
  ['expel shanghai', 'asks', { site: 'shanghai', done: false }, { site: 'shanghai', told: 1 }],
  ['rename xian', 'asks', { to: 'xian', renamed: false }, { to: 'xian', renamed: true }],
  ['config apply', 'asks', { ok: false, losses: [loss] }, { ok: true, version: 'v2' }],
  ['managers allow ops --role viewer', 'asks', { done: false, manager }, { done: true, manager }],
];

async function outcomeOf(line: string) {
  const { code, out } = await run([...line.split(' '), '--json']);
  return { code, json: JSON.parse(out), isDone: backend.orders.length > 0 };
}

describe('in a script', () => {
  it.each(table)('%s, unattended', async (line, kind, notDone, done) => {
    const isDone = kind === 'acts';
    const code = isDone ? 0 : 1;
    expect(await outcomeOf(line)).toMatchObject({ code, isDone, json: isDone ? done : notDone });
  });

  it.each([
    ['has a warning', 'rules.export=[]', false],
    ['has none', 'guard.count=70', true],
  ])('config set, unattended, with a plan that %s', async (_what, assignment, isDone) => {
    const values = [
      { key: 'rules.export', value: [{ deny: 'secret' }], source: 'file', live: true },
    ];
    const view = { ...given.config.view(), values };
    given.config.view = () => view;
    given.config.validate = () => ({ problems: [], restartKeys: [] });
    const { code, out } = await run(['config', 'set', assignment]);
    expect([code, out]).toEqual(
      isDone
        ? [0, expect.stringContaining('is up to date')]
        : [1, expect.stringContaining('Nothing was changed')],
    );
  });

  it.each(table)('%s --yes', async (line, _kind, _notDone, json) => {
    expect(await outcomeOf(`${line} --yes`)).toMatchObject({ code: 0, isDone: true, json });
  });
});

it.each(table.filter(([line]) => !line.includes('--undo')))(
  '%s --dry-run does nothing',
  async (line) => {
    expect(await outcomeOf(`${line} --dry-run`)).toMatchObject({ code: 0, isDone: false });
  },
);
