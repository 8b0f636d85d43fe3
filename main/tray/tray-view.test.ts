import { expect, it } from 'vitest';
import { State } from '../../proto/gen/syncer/control/v1/control.ts';
import { holding, managedOf } from '../../proto/status/fleet.fixture.ts';
import { asAway } from '../../proto/status/site-report.ts';
import { conditionOf, nowMs, peerOf, stateOf } from '../../proto/status/state.fixture.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { withoutMeasurements, type TrayEntry } from './tray-entry.ts';
import { trayView, wholeSentence } from './tray-view.ts';

const process = { pid: 7, sinceMs: nowMs, restarts: 0, reason: '', lastLines: [] };
const t = createTranslator('en');

const viewOf = (state: State, atMs = nowMs) =>
  trayView({ process: { ...process, state: 'running' }, state, goesOn: true }, t, atMs);
const labelsOf = (menu: readonly TrayEntry[]): string[] =>
  menu.map((entry) => (entry.kind === 'separator' ? '-' : entry.label));

it('shows the verdict, and up to six sites with one line each', () => {
  const { icon, tooltip, menu } = viewOf(
    stateOf({ peers: [peerOf('shanghai'), peerOf('frankfurt')] }),
  );
  expect([icon, tooltip]).toEqual(['in-sync', 'beijing: in sync with both sites']);
  expect(labelsOf(menu)).toEqual([
    ...['beijing: in sync with both sites', 'Open the overview', 'Topology', '-'],
    ...['frankfurt, 84 ms', 'shanghai, 84 ms', '-'],
    ...['Pause', 'Stop this syncer', '-'],
    ...['Settings', 'More', 'Quit, and keep syncing'],
  ]);
});

it('names problems among two hundred sites, puts the action first, and folds the rest', () => {
  const peers = [
    ...Array.from({ length: 197 }, (_, at) => peerOf(`site-${at}`)),
    peerOf('lab-1', { paused: true, pausedUntilMs: nowMs + 68 * 60_000 }),
    peerOf('singapore', { link: 'silent' }),
    peerOf('guangzhou', { held: 180 }),
  ];
  const { icon, menu } = viewOf(
    stateOf({ peers, conditions: [conditionOf('peer-silent', 'singapore')] }),
  );
  expect(icon).toBe('holding');
  expect(labelsOf(menu).slice(0, 10)).toEqual([
    ...[
      'beijing: 180 removals from guangzhou wait for you',
      'Review removals …',
      'Open the overview',
      'Topology',
      '-',
    ],
    ...[
      'guangzhou, 180 removals held',
      'singapore, offline since 16:47',
      'lab-1, paused until 18:00',
    ],
    ...['197 sites in sync', '-'],
  ]);
  expect(menu[6]).toMatchObject({ icon: 'sign-silent', action: { page: 'site?name=singapore' } });
  const folded = menu[8]?.kind === 'submenu' ? labelsOf(menu[8].entries) : [];
  expect([folded.length, folded.at(-1)]).toEqual([21, '177 more sites']);
});

it('keeps the spelling of a name at the beginning of the verdict', () => {
  const peers = [peerOf('a'), peerOf('Shanghai', { link: 'silent', sinceMs: nowMs })];
  expect(viewOf(stateOf({ peers })).tooltip).toBe('beijing: Shanghai is offline since 16:52');
});

it('needs no new menu for a new delay, or for a second more of silence', () => {
  const menuOf = (p50Ms: number, atMs: number) => {
    const peers = [
      peerOf('a', { lag: { windowSeconds: 300, samples: 1, p50Ms } }),
      peerOf('b', { link: 'silent' }),
    ];
    return viewOf(stateOf({ peers, conditions: [conditionOf('peer-silent', 'b')] }), atMs).menu;
  };
  expect(menuOf(90, nowMs)).not.toEqual(menuOf(80, nowMs));
  expect(withoutMeasurements(menuOf(90, nowMs + 1_000))).toEqual(
    withoutMeasurements(menuOf(80, nowMs)),
  );
});

it('says what a stop means, and offers the start', () => {
  const lastState = stateOf({ peers: [peerOf('a'), peerOf('b')] });
  const { menu } = trayView(
    { process: { ...process, state: 'stopped' }, state: undefined, lastState },
    t,
    nowMs,
  );
  expect(labelsOf(menu)).toEqual([
    ...['beijing: stopped by you at 16:52', 'Start this syncer', 'Open the overview', '-'],
    ...[
      'Changes are not synced',
      '20 copies stay until their leases end',
      '2 sites, state unknown',
      '-',
    ],
    ...['Settings', 'More', 'Quit'],
  ]);
});

it.each([
  ['degraded', 'The syncer is running, but does not answer.'],
  ['attached', 'The syncer is running (started elsewhere): it does not answer.'],
] as const)('says once that a syncer does not answer (%s)', (state, sentence) => {
  const known = { process: { ...process, state, reason: 'silent' }, state: undefined };
  expect(wholeSentence(known, createTranslator('en'), 0)).toBe(sentence);
});

it('says that a syncer has crashed while it waits to restart it', () => {
  const known = {
    process: { ...process, state: 'starting', reason: 'crashed' },
    state: undefined,
  } as const;
  expect(wholeSentence(known, createTranslator('en'), 0)).toBe(
    'The syncer is starting: it ended unexpectedly, and is being restarted.',
  );
});

it('says how many calls a stop ends, without a new menu for each call', () => {
  const menuWith = (openHere: number) => {
    const calls = { sites: [], address: '', openHere, missingReplicas: [] };
    return viewOf({ ...stateOf({ peers: [] }), peers: { peers: [], calls } }).menu;
  };
  expect(JSON.stringify(menuWith(3))).toContain('3 open calls end');
  expect(withoutMeasurements(menuWith(3))).toEqual(withoutMeasurements(menuWith(4)));
});

it('shows the managed sites of a workstation, each with what its grant allows', () => {
  const state = State.fromPartial({
    identity: { cluster: 'ops' },
    registry: { kind: 'none' },
    summary: { overall: 'alone' },
  });
  const paused = managedOf('lab-3', { conditions: [conditionOf('paused-all')] });
  const managed = [
    managedOf('lab-1', holding),
    asAway(managedOf('lab-2')),
    { ...paused, role: 'operator' },
  ];
  const { icon, tooltip, menu } = trayView(
    { process: { ...process, state: 'running' }, state, managed },
    t,
    nowMs,
  );
  expect([icon, tooltip]).toEqual(['holding', '1 of 3 sites needs you']);
  const submenus = menu.filter((entry) => entry.kind === 'submenu');
  expect(submenus.slice(0, 3).map(({ label, entries }) => [label, ...labelsOf(entries)])).toEqual([
    ['lab-1, 33 removals from hub wait for you', 'Open', 'Pause', 'Restart …'],
    ['lab-2, unknown; was in sync', 'Open'],
    ['lab-3, import is paused', 'Open', 'Resume'],
  ]);
  expect(submenus[2]?.entries[1]).toMatchObject({ action: { site: '', at: { site: 'lab-3' } } });
  expect(labelsOf(menu)).not.toContain('Pause');
});

it('is not green at a site that is in sync with one that reports a problem', () => {
  const known = {
    state: stateOf({ peers: [peerOf('lab-1')] }),
    managed: [managedOf('lab-1', holding)],
  };
  const { icon, menu } = trayView(
    { ...known, process: { ...process, state: 'running' } },
    t,
    nowMs,
  );
  expect(icon).toBe('holding');
  expect(labelsOf(menu)).not.toContain('lab-1, 84 ms');
});
