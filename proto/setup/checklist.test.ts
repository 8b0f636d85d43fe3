import { expect, it } from 'vitest';
import { State, type DeepPartial, type Peer } from '../gen/syncer/control/v1/control.ts';
import { textOf } from '../status/health.ts';
import { createTranslator } from '../text/translate.ts';
import { checklist, judgeChecklist, type ChecklistFacts } from './checklist.ts';

const t = createTranslator('en');
const self = { self: true, cluster: 'beijing', port: 30_190, tags: { 'syncer-rpc-port': '30191' } };
const shanghai = { cluster: 'shanghai', link: 'connected', instances: 3, provenEqualMs: 1 };
const inSync: DeepPartial<State> = {
  identity: { cluster: 'beijing' },
  summary: { overall: 'in-sync' },
  registry: { state: 'answering' },
  figures: { foreignInstances: 3 },
  peers: { peers: [shanghai] },
  links: {
    links: [{ from: 'beijing', to: 'shanghai', transport: 'subscribe', state: 'connected' }],
  },
  members: { members: [self] },
  pool: { standing: 'closed' },
};
const alone = { figures: {}, peers: {}, links: {} };

function listOf(changes: DeepPartial<State>, more: Partial<ChecklistFacts> = {}) {
  const facts: ChecklistFacts = {
    state: State.fromPartial({ ...inSync, ...changes }),
    role: 'joiner',
    isBusy: false,
    portFailure: undefined,
    joinFailure: undefined,
    registryName: 'ServiceCenter 2.1',
    sample: { service: 'cart', site: 'shanghai' },
    ...more,
  };
  const ticks = checklist(facts, t);
  return {
    tones: ticks.map(({ tone }) => tone).join(' '),
    texts: ticks.map(({ text, remedy }) => `${text} ${remedy}`.trim()),
    verdict: judgeChecklist(ticks, facts),
  };
}

const withCondition = (code: string, severity: string): DeepPartial<State> => {
  const [text, remedy] = [textOf('ui.wizard.line.pool'), textOf('ui.wizard.change')];
  return { summary: { overall: 'degraded', conditions: [{ code, severity, text, remedy }] } };
};

it('ticks off what the daemon reports', () => {
  expect(listOf({})).toEqual({
    tones: 'good good good good',
    texts: [
      'ServiceCenter 2.1 can be read and written',
      'Listening on 30190 and 30191; shanghai reaches this machine',
      'Joined, with mutual TLS',
      'cart from shanghai can be found here, and 2 more copies',
    ],
    verdict: 'in-sync',
  });
});

it('does not say that others reach a machine that only dials out', () => {
  const { texts } = listOf({ identity: { cluster: 'beijing', dialsOut: true } });
  expect(texts[1]).toBe(t('ui.wizard.tick.dials-out'));
});

it('ticks off nothing while no daemon has these answers', () => {
  expect(listOf({}, { state: undefined })).toMatchObject({
    tones: 'unknown unknown unknown unknown',
    verdict: 'starting',
  });
});

it('claims no write, no caller and no encryption without proof', () => {
  const pushed = { links: [{ from: 'beijing', to: 'shanghai', transport: 'push' }] };
  const { texts, verdict } = listOf({ figures: {}, links: pushed, pool: { standing: 'open' } });
  expect(texts).toEqual([
    'ServiceCenter 2.1 can be read',
    'Listening on 30190 and 30191',
    'Joined; the pool is open, and admits syncers by their addresses',
    'Waiting for the first copy …',
  ]);
  expect(verdict).toBe('starting');
});

it('does not take a member whose other sites are away for the first site', () => {
  const pool = { standing: 'closed', sites: ['hub'] };
  expect(listOf({ ...alone, pool }, { role: 'founder' }).texts[2]).toContain('no other site');
});

it('does not wait for a copy that cannot come', () => {
  expect(listOf(alone, { role: 'founder' })).toMatchObject({
    tones: 'good good good unknown',
    verdict: 'alone',
  });
  const open = listOf({ ...alone, pool: { standing: 'open' } }, { role: 'founder' });
  expect(open.texts[2]).toContain('open to syncers at private addresses');
  expect(listOf(alone)).toMatchObject({ tones: 'good good busy unknown', verdict: 'starting' });
  const empty = { figures: {}, peers: { peers: [{ ...shanghai, instances: 0 }] } };
  expect(listOf(empty)).toMatchObject({ tones: 'good good good off', verdict: 'in-sync' });
});

it.each([
  ['registry-unreachable', 'error', 'bad good busy unknown'],
  ['join-key', 'error', 'good good bad unknown'],
  ['peer-connecting', 'warning', 'good good warn unknown'],
  ['store-trouble', 'error', 'good good busy bad'],
])('shows %s at its own line, with its remedy', (code, severity, tones) => {
  const list = listOf({ ...alone, ...withCondition(code, severity) });
  expect(list).toMatchObject({ tones, verdict: 'problem' });
  expect(list.texts).toContain('Pool Change');
});

it('keeps its ticks while a third site is silent, but does not say "in sync"', () => {
  expect(listOf(withCondition('peer-silent', 'warning'))).toMatchObject({
    tones: 'good good good good',
    verdict: 'joined',
  });
});

it('ticks off a replica once it sees another syncer of its site', () => {
  const replica = { role: 'replica' } as const;
  expect(listOf({}, replica)).toMatchObject({ tones: 'good busy unknown', verdict: 'starting' });
  const members = { members: [self, { cluster: 'beijing', status: 'alive' }] };
  expect(listOf({ ...alone, members }, replica)).toMatchObject({
    tones: 'good good good',
    verdict: 'replica',
  });
});

it('is only in sync once the other site reads from this one', () => {
  const links = { links: [{ from: 'beijing', to: 'shanghai', state: 'connecting' }] };
  expect(listOf({ links }).verdict).toBe('joined');
});

it('is in sync beside a site that is away on purpose, but not beside a paused one', () => {
  const beside = (lab: DeepPartial<Peer>, code: string) =>
    listOf({
      summary: { overall: 'paused', conditions: [{ code, severity: 'info', subject: 'lab' }] },
      peers: {
        peers: [
          { ...shanghai, originHealth: 'healthy' },
          { cluster: 'lab', ...lab },
        ],
      },
    }).verdict;
  expect(beside({ link: 'left', awayUntilMs: 1 }, 'peer-away')).toBe('in-sync');
  expect(beside({ link: 'silent', paused: true }, 'peer-paused')).toBe('joined');
});
