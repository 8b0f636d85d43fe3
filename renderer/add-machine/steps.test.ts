import { expect, it } from 'vitest';
import { Pool, type ManagedSite, type State } from '../../proto/gen/syncer/control/v1/control.ts';
import { managedOf, missing, registryDown } from '../../proto/status/fleet.fixture.ts';
import { asAway } from '../../proto/status/site-report.ts';
import { conditionOf, peerOf, stateOf, type Situation } from '../../proto/status/state.fixture.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { arrivalSteps, arrivalTitle, type ArrivalFacts } from './steps.ts';

const t = createTranslator('en');
const members = [{ cluster: 'lab', status: 'alive' }];
const poolOf = (...sites: string[]) => Pool.fromPartial({ sites });
const peers = (...names: string[]) => names.map((name) => peerOf(name));

/** The state of the manager `beijing`, which is a site. */
const atSite = (situation: Situation = {}): State => ({
  ...stateOf({ peers: peers('lab', 'hub'), members, ...situation }),
  pool: poolOf('beijing', 'hub', 'lab'),
});
const atWorkstation = (...sites: string[]): State => {
  const state = stateOf({ members });
  return { ...state, registry: { ...state.registry!, kind: 'none' }, pool: poolOf(...sites) };
};
const lab = (situation: Situation = {}): ManagedSite => ({
  ...managedOf('lab', { peers: peers('beijing', 'hub'), ...situation }),
  answers: true,
});
const hub = (situation: Situation = {}) => managedOf('hub', { peers: peers('lab'), ...situation });
const labAtHub = (situation: Situation = {}) => lab({ peers: peers('hub'), ...situation });
const beside = (other: string, situation: Situation): Situation => ({
  ...situation,
  peers: [...peers(other), ...(situation.peers ?? [])],
});
/** As a site of 0.5.0 reports. */
const older = (site: ManagedSite): ManagedSite => ({
  ...site,
  report: {
    ...site.report!,
    peers: site.report!.peers.map(({ receives: _receives, ...peer }) => peer),
  },
});
const arrived = {
  name: 'lab',
  manager: 'ops',
  state: atSite(),
  isOutdated: false,
  managed: [lab()],
};
const stepsOf = (facts: Partial<ArrivalFacts>) => arrivalSteps({ ...arrived, ...facts }, t);
const viaHub = atWorkstation('hub', 'lab');
const detail = 'the TLS handshake failed: ERROR_PARSING_EXTENSION';

it.each<[string, Partial<ArrivalFacts>, string]>([
  ['has not joined', { state: stateOf({}) }, 'busy unknown unknown unknown'],
  ['no longer reports', { managed: [asAway(lab())] }, 'good busy unknown unknown'],
  ['has not granted access yet', { managed: [] }, 'good busy unknown unknown'],
  [
    'has not answered yet',
    { managed: [{ ...lab(), answers: false }] },
    'good busy unknown unknown',
  ],
  ['has no registry', { managed: [lab(registryDown)] }, 'good good bad unknown'],
  ['is in sync', {}, 'good good good good'],
  [
    'downloads',
    { state: stateOf({}), download: { size: 9, sentBytes: 8 } },
    'busy unknown unknown unknown unknown',
  ],
  ['has downloaded', { download: { size: 9, sentBytes: 9 } }, 'good good good good good'],
  ['had the program', { download: { size: 9, sentBytes: 0 } }, 'good good good good'],
  [
    'will not start at boot',
    { managed: [{ ...lab(), report: { ...lab().report!, startsAtBoot: false } }] },
    'good good good good warn',
  ],
  ['is not managed', { manager: '', managed: [] }, 'good good'],
  [
    'was in sync when our daemon last answered',
    { isOutdated: true },
    'unknown unknown unknown unknown',
  ],
])('shows a machine that %s', (_, facts, tones) => {
  expect(
    stepsOf(facts)
      .map(({ tone }) => tone)
      .join(' '),
  ).toBe(tones);
});

it('says why requests do not reach a machine that reports', () => {
  const requestFailure = { cause: 'handshake', detail, sinceMs: 0 };
  expect(stepsOf({ managed: [{ ...lab(), answers: false, requestFailure }] })[1]).toMatchObject({
    tone: 'bad',
    text: `lab sends its reports, but requests do not reach it: ${detail}.`,
    remedy: expect.stringContaining('The port is open'),
  });
});

it.each<[string, Partial<ArrivalFacts>, string]>([
  ['all flows work', {}, 'good In sync with 2 of 2 sites'],
  [
    'the manager does not hear it',
    { state: atSite(beside('hub', missing('lab'))) },
    'warn From lab to beijing: Silent. peer-silent lab',
  ],
  [
    'the manager has paused it',
    { state: atSite({ peers: [...peers('hub'), peerOf('lab', { paused: true })] }) },
    'warn From lab to beijing: Paused.',
  ],
  [
    'the manager does not know it yet',
    { state: atSite({ peers: peers('hub') }) },
    'busy From lab to beijing: Connecting.',
  ],
  [
    'it does not hear the manager',
    { managed: [lab(beside('hub', missing('beijing')))] },
    'warn From beijing to lab: Silent. peer-silent beijing',
  ],
  [
    'a hub that is not managed does not read it yet',
    { managed: [lab({ outward: { hub: 'connecting' } })] },
    'busy From lab to hub: Connecting.',
  ],
  [
    'a hub that is not managed has never read it',
    {
      managed: [
        lab({ conditions: [conditionOf('export-unread', 'hub')], outward: { hub: 'silent' } }),
      ],
    },
    'warn From lab to hub: No contact. export-unread hub',
  ],
  [
    'a third site is away',
    { managed: [lab(beside('beijing', missing('hub')))] },
    'good In sync with 1 of 2 sites',
  ],
  [
    'the registry of a third site is down',
    {
      managed: [
        lab(
          beside('beijing', {
            peers: [peerOf('hub', { originHealth: 'unknown', originReason: 'unreachable: no' })],
          }),
        ),
      ],
    },
    'good In sync with 1 of 2 sites',
  ],
  [
    'a workstation adds it at a hub',
    { state: viaHub, managed: [labAtHub(), hub()] },
    'good In sync with 1 of 1 site',
  ],
  [
    'that hub does not hear it',
    { state: viaHub, managed: [labAtHub(), hub(missing('lab'))] },
    'warn From lab to hub: Silent. peer-silent lab',
  ],
  [
    'that hub has paused it',
    { state: viaHub, managed: [labAtHub(), hub({ peers: [peerOf('lab', { paused: true })] })] },
    'warn From lab to hub: Paused.',
  ],
  [
    'it has paused that hub',
    { state: viaHub, managed: [labAtHub({ peers: [peerOf('hub', { paused: true })] }), hub()] },
    'warn From hub to lab: Paused.',
  ],
  [
    'both run 0.5.0',
    { state: viaHub, managed: [labAtHub(), hub()].map(older) },
    'good In sync with 1 of 1 site',
  ],
  [
    'it runs 0.5.0, and cannot tell who reads it',
    { managed: [older(lab())] },
    'good In sync with 1 of 1 site',
  ],
  [
    'it is the first site',
    { state: atWorkstation('lab'), managed: [lab({ peers: [] })] },
    'off The pool has no other site yet',
  ],
  [
    'it is not managed, and does not read yet',
    { manager: '', managed: [], state: atSite({ outward: { lab: 'connecting' } }) },
    'busy From beijing to lab: Connecting.',
  ],
])('judges the sync if %s', (_, facts, expected) => {
  const { tone, text } = stepsOf(facts).find(({ id }) => id === 'sync')!;
  expect(`${tone} ${text.replace(', in both directions', '')}`).toBe(expected);
});

it.each<[string, Partial<ArrivalFacts>]>([
  ['lab is set up', {}],
  ['lab is set up', { state: atWorkstation('lab'), managed: [lab({ peers: [] })] }],
  ['lab is set up', { manager: '', state: viaHub, managed: [hub()] }],
  ['lab has joined', { manager: '', state: viaHub, managed: [older(hub())] }],
  ['Adding lab', { state: atSite(beside('hub', missing('lab'))) }],
  ['Adding lab', { managed: [{ ...lab(), answers: false }] }],
])('has the heading “%s” (%#)', (title, facts) => {
  expect(arrivalTitle(stepsOf(facts), 'lab', t)).toBe(title);
});
