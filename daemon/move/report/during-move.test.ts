import { describe, expect, it, vi } from 'vitest';
import { requests, type ControlMethod } from '../../../proto/control/requests.ts';
import type { Pool } from '../../../proto/gen/syncer/control/v1/control.ts';
import { fixtureBackend } from '../../api/control/backend.fixture.ts';
import { poolMember } from '../../api/control/samples.fixture.ts';
import { checkDuringMove } from './during-move.ts';

/** A code is the name of the site that has made it. */
const preview = async (code: string) => ({
  address: '',
  site: code.replace('replica of ', ''),
  replica: code.startsWith('replica'),
});

const [separates, oneSyncer] = ['move.separates', 'move.needs-one-syncer'];
const closed = { standing: 'closed', sites: ['own', 'other', 'third'] };
const setting = (key: string) => ({ changes: [{ key }] });

const cases: [ControlMethod, object, Partial<Pool> & { isAway?: true }, string | undefined][] = [
  ['joinPool', { code: 'stranger' }, {}, separates],
  ['joinPool', { code: 'stranger' }, { isAway: true }, separates],
  ['joinPool', { code: 'stranger', leavePool: true }, closed, separates],
  ['joinPool', { code: 'stranger' }, { ...closed, expelledBy: 'third' }, separates],
  ['joinPool', { code: 'stranger' }, { standing: 'closing', sites: ['own'] }, separates],
  ['joinPool', { code: 'replica of third' }, {}, separates],
  ['joinPool', { code: 'third' }, {}, undefined],
  ['joinPool', { code: 'third' }, closed, undefined],
  ['joinPool', { code: 'other' }, { isAway: true }, undefined],
  ['takeOver', {}, closed, separates],
  ['invite', {}, { isAway: true }, separates],
  ['invite', {}, { ...closed, isAway: true }, undefined],
  ['secure', {}, { isAway: true }, separates],
  ['secure', { finish: true }, { standing: 'closing', sites: ['own'] }, separates],
  ['secure', { finish: true }, { ...closed, standing: 'closing' }, undefined],
  ['secure', {}, {}, undefined],
  ['expel', { site: 'other' }, closed, separates],
  ['expel', { site: 'third' }, closed, undefined],
  ['closeSite', { cluster: 'other', action: 'close' }, { isAway: true }, separates],
  ['closeSite', { cluster: 'third', action: 'close' }, {}, undefined],
  ['closeSite', { cluster: '', action: 'close' }, {}, undefined],
  ['applyConfig', setting('clusterName'), {}, separates],
  ['applyConfig', setting('mode'), {}, separates],
  ['applyConfig', setting('pool.closed'), {}, separates],
  ['applyConfig', setting('pool.closed'), closed, undefined],
  ['applyConfig', setting('log.level'), {}, undefined],
  ['inviteReplicas', {}, closed, oneSyncer],
  ['switchToCluster', {}, closed, oneSyncer],
];

const others = {
  'holds for both daemons':
    'applyRules changeCalls pause resume quarantine keys forceLeave leave shutdown restart rollBackConfig',
  'concerns one registry': 'approve keep stopWaiting dismissServices accept',
  'concerns one daemon':
    'validateConfig testWebhooks probeAddress listTokens createToken withdrawToken allowManager revokeManager revokeInvitation changeDemo dismissTrial offerInstaller sendProgram confirmUpgrade revokeUpgradeKey createRecoveryKey announceRecoveryKey signReplacement',
  'needs replicas': 'transferLeader removeReplica cancelReplicas',
  'checks the move itself': 'startMove finishMove cancelMove renameSite offerUpgrade startUpgrade',
};

it('has considered every command', () => {
  const commands = Object.entries(requests).flatMap(([method, { role }]) =>
    role === 'viewer' ? [] : method,
  );
  const considered = [
    ...cases.map(([method]) => method),
    ...Object.values(others).join(' ').split(' '),
  ];
  expect(new Set(considered)).toEqual(new Set(commands));
});

describe.each([
  ['the first daemon', { from: 'own', to: 'other' }],
  ['the second daemon', { from: 'other', to: 'own' }],
  ['a daemon without a move', undefined],
])('at %s', (_, pair) => {
  it.each(cases)('%s %j in the pool %j', async (method, request, pool, refusal) => {
    const backend = fixtureBackend('unused');
    const view = { ...backend.poolAdmin.view(), standing: 'open', sites: [], ...pool };
    const status = pool.isAway === true ? 'failed' : 'alive';
    vi.spyOn(backend.moves, 'pair').mockReturnValue(pair);
    vi.spyOn(backend.poolAdmin, 'view').mockReturnValue(view);
    vi.spyOn(backend.pool!, 'members').mockReturnValue([
      poolMember('o', 'other', { status }),
      poolMember('t', 'third'),
    ]);
    const own = {
      ...backend,
      identity: { ...backend.identity, cluster: 'own' },
      previewInvitation: preview,
    };
    const code = await checkDuringMove(own, method, request).catch(
      (error: unknown) => (error as { code?: string }).code ?? error,
    );
    expect(code).toBe(pair && refusal);
  });
});
