// The words for the report of a move, shared by the page and the command line.

import type {
  MoveObstacle,
  MoveReport,
  MoveService,
  MoveSide,
} from '../gen/syncer/control/v1/move.ts';
import { formatDuration } from '../status/health.ts';
import type { MessageKey, MessageParameters, Translate } from './translate.ts';

/** The states of a service, from the first to the last. */
export const moveStates: readonly string[] = ['not-moved', 'moving', 'twice', 'moved'];

type State = 'ok' | 'warn' | 'unknown';
type Sides = Partial<Record<'from' | 'to', Pick<MoveSide, 'site'> | undefined>>;
export interface MoveCheck {
  readonly state: State;
  readonly title: string;
  readonly detail: string;
}

/** A newer daemon may send a word that has no text here. */
function textFor(key: string, t: Translate, values?: MessageParameters): string {
  const text = t(key as MessageKey, values);
  return text === `%${key}%` ? key.slice(key.lastIndexOf('.') + 1) : text;
}

/** Returns the kind of a side's registry, such as `Eureka`, or its site if the kinds do not tell the two apart. */
export function sideName(report: Sides, side: 'from' | 'to', t: Translate): string {
  const [from = '', to = ''] = [report.from?.site?.kind, report.to?.site?.kind];
  const { name = '', kind = '' } = report[side]?.site ?? {};
  if (from === to || from === '' || to === '') return name;
  const title = textFor(`ui.registry-kind.${kind}`, t);
  // Other drivers have no title.
  return kind.endsWith(title) ? name : title;
}

function namesOf(report: MoveReport, t: Translate): { old: string; new: string } {
  return { old: sideName(report, 'from', t), new: sideName(report, 'to', t) };
}

export function moveVerdict(
  report: MoveReport,
  t: Translate,
): { readonly state: State; readonly headline: string; readonly detail: string } {
  const names = namesOf(report, t);
  const [worst] = report.obstacles;
  if (report.verdict === 'yes') {
    const detail = t('move.verdict.yes-detail', { ...names, callers: report.from?.callers ?? '' });
    return { state: 'ok', headline: t('move.verdict.yes', names), detail };
  }
  const detail = worst === undefined ? '' : obstacleText(worst, report, t);
  return report.verdict === 'no'
    ? { state: 'warn', headline: t('move.verdict.no', names), detail }
    : { state: 'unknown', headline: t('move.verdict.unknown', names), detail };
}

/** Returns what speaks against switching off, and what to do about it. */
export function obstacleText(
  { code, site, count, names }: MoveObstacle,
  report: MoveReport,
  t: Translate,
): string {
  const { notMoved: gone = 0, moving: fewer = 0 } = report.counts ?? {};
  const recorded = report.recorded;
  return textFor(`move.obstacle.${code}`, t, {
    ...namesOf(report, t),
    site,
    count,
    gone,
    fewer,
    recorded,
    from: report.from?.site?.name ?? '',
    kind: report.to?.site?.kind ?? '',
    names: listOf(names, t),
  });
}

/** The obstacles whose names an operator can accept, each with its `MovePlace.kind`. */
export const placeObstacles = {
  'blind-spots': 'blind-spot',
  'other-instances': 'instances',
  'other-configuration': 'configuration',
  'other-unreadable': 'unreadable',
} as const;

/** Returns a sentence for each rule that keeps copies out. */
export function exclusionTexts({ from, to }: MoveReport, t: Translate): string[] {
  return [from, to].flatMap((side) =>
    (side?.exclusions ?? []).map(({ rule, instances: count, services }) =>
      t('move.copies.excluded', {
        site: side?.site?.name ?? '',
        rule,
        count,
        named: services.length,
        names: listOf(services, t),
      }),
    ),
  );
}

/** Another site may tell only that there is something. */
function listOf(names: readonly string[], t: Translate): string {
  return names.join(t('ui.app.list-separator')) || '…';
}

/** Returns the obstacles by which callers miss services now, and not only after the old registry is switched off. */
export function callerObstacles({ obstacles }: MoveReport): readonly MoveObstacle[] {
  return obstacles.filter(({ code }) =>
    ['lacking', 'unreached', 'uncallable', 'renamed', 'own-group'].includes(code),
  );
}

/** Returns what a caller that has moved asks for, unless that is the name of the service, or one that Dubbo makes. */
export function newNameText({ name, newNames }: MoveService, t: Translate): string {
  return newNames.every((each) => each === name || each.startsWith('providers:'))
    ? ''
    : listOf(newNames, t);
}

/** Returns the state of the copies, of the providers and of the consumers. */
export function moveChecks(report: MoveReport, t: Translate): readonly MoveCheck[] {
  return [copiesCheck(report, t), providersCheck(report, t), consumersCheck(report, t)];
}

function copiesCheck(report: MoveReport, t: Translate): MoveCheck {
  const names = namesOf(report, t);
  const [atOld, atNew] = [report.from?.missingCopies, report.to?.missingCopies];
  if ((atOld ?? 0) + (atNew ?? 0) > 0) {
    const title = t('move.copies.missing', { ...names, atOld: atOld ?? 0, atNew: atNew ?? 0 });
    const site = report[(atNew ?? 0) > 0 ? 'to' : 'from']?.site?.name ?? '';
    const detail = [t('move.copies.missing-detail', { site }), ...exclusionTexts(report, t)];
    return { state: 'warn', title, detail: detail.join(' ') };
  }
  const unfound = callerObstacles(report);
  if (unfound.length > 0) {
    const detail = t('move.copies.unfound-detail', {
      names: listOf(unfound.flatMap((each) => each.names).slice(0, 5), t),
    });
    return { state: 'warn', title: t('move.copies.unfound'), detail };
  }
  if (
    atOld === undefined ||
    atNew === undefined ||
    report.obstacles.some(({ code }) => code === 'uncompared')
  ) {
    const site = report[atOld === undefined ? 'from' : 'to']?.site?.name ?? '';
    const detail = t('move.copies.unknown-detail', { site });
    return { state: 'unknown', title: t('move.copies.unknown'), detail };
  }
  const provenMs = Math.min(report.from?.provenEqualMs ?? NaN, report.to?.provenEqualMs ?? NaN);
  const ageMs = Math.max(1, Math.round((report.measuredMs - provenMs) / 1_000)) * 1_000;
  const ago = Number.isNaN(ageMs) ? 'none' : formatDuration(ageMs, t);
  return {
    state: 'ok',
    title: t('move.copies.complete'),
    detail: t('move.copies.complete-detail', { ago }),
  };
}

function providersCheck(report: MoveReport, t: Translate): MoveCheck {
  const names = namesOf(report, t);
  const { onlyOld = 0, notMoved = 0, moving = 0, twice = 0 } = report.counts ?? {};
  const doubts = [
    'silent',
    'paused',
    'registry-away',
    'incomplete',
    'hidden',
    'hidden-unknown',
    'maybe-hidden',
    'blind-spots',
    'other-instances',
    'other-unreadable',
    'no-facts',
  ];
  const isSure = report.obstacles.some(({ code }) => code === 'only-old');
  if (!isSure && report.obstacles.some(({ code }) => doubts.includes(code))) {
    const detail = t('move.providers.unknown-detail', { count: onlyOld });
    return { state: 'unknown', title: t('move.providers.unknown', names), detail };
  }
  const title = t('move.providers.title', { ...names, count: onlyOld });
  return onlyOld > 0
    ? { state: 'warn', title, detail: t('move.providers.next', { count: notMoved + moving }) }
    : { state: 'ok', title, detail: t('move.providers.twice', { count: twice }) };
}

function consumersCheck(report: MoveReport, t: Translate): MoveCheck {
  const names = namesOf(report, t);
  const { probablyAsking = 0, maybeAsking = 0, movedUnknown = 0 } = report.counts ?? {};
  const clients = report.obstacles.find(({ code }) => code === 'asked')?.count ?? 0;
  const unknown = maybeAsking + movedUnknown;
  if (clients > 0) {
    const others = report.otherCallers.slice(0, 3).join(t('ui.app.list-separator'));
    const detail = t('move.consumers.asking-detail', {
      names: others || 'none',
      count: report.otherCallers.length,
    });
    return {
      state: 'warn',
      title: t('move.consumers.asking', { ...names, count: clients }),
      detail,
    };
  }
  if (probablyAsking > 0) {
    const title = t('move.consumers.probably', { ...names, count: probablyAsking });
    return { state: 'warn', title, detail: t('move.consumers.more-unknown', { count: unknown }) };
  }
  if (unknown === 0 && report.from?.state === 'current' && report.from.callers === 'told') {
    const title = t('move.consumers.nobody', names);
    return { state: 'ok', title, detail: t('move.consumers.nobody-detail') };
  }
  const detail = t('move.consumers.unknown-detail', { count: unknown });
  return { state: 'unknown', title: t('move.consumers.unknown', names), detail };
}

export function moveStateText(state: string, t: Translate): string {
  return textFor(`move.state.${state}`, t);
}

/** Returns whether a service still asks the old registry, and what that rests on. */
export function asksText(
  { asks, asksBasis, onlyOld, notUpAtNew, atNew }: MoveService,
  report: MoveReport,
  t: Translate,
): { readonly state: State; readonly answer: string; readonly basis: string } {
  const count = onlyOld - notUpAtNew;
  const values = { ...namesOf(report, t), count, total: count + atNew, atNew };
  return {
    state: asks === 'unlikely' ? 'ok' : asks === 'unknown' ? 'unknown' : 'warn',
    answer: textFor(`move.asks.${asks}`, t),
    basis: asksBasis === '' ? '' : textFor(`move.basis.${asksBasis}`, t, values),
  };
}

/** `isShort` is for a terminal with 80 columns. */
export function nextStepText(
  service: MoveService,
  report: MoveReport,
  t: Translate,
  isShort = false,
): string {
  const { nextStep, onlyOld: count, onlyOldAddresses, callers } = service;
  const names = callers?.names.slice(0, 3) ?? [];
  return textFor(`move.next.${nextStep}`, t, {
    ...namesOf(report, t),
    isShort,
    count,
    address: onlyOldAddresses[0] ?? service.name,
    names: names.join(t('ui.app.list-separator')),
    stepNames: service.stepNames.slice(0, 3).join(t('move.or')),
    dead: service.deadAddresses[0] ?? service.name,
    more: (callers?.total ?? 0) - names.length,
  });
}

/** Returns one row for all moved services. */
export function movedSummary({ counts, from }: MoveReport): MoveService {
  const { movedInstances = 0, movedUnknown = 0, movedAsking = 0, movedWithStep = 0 } = counts ?? {};
  const [asks, asksBasis] =
    movedAsking > 0
      ? ['yes', 'some']
      : movedUnknown > 0
        ? ['unknown', movedUnknown < (counts?.moved ?? 0) ? 'some' : '']
        : ['unlikely', from?.callers === 'told' ? 'not-listed' : ''];
  return {
    id: '',
    name: '',
    app: '',
    environment: '',
    state: 'moved',
    callers: undefined,
    atOld: 0,
    atNew: movedInstances,
    onlyOld: 0,
    onlyOldAddresses: [],
    deadAddresses: [],
    newNames: [],
    stepNames: [],
    notUpAtNew: 0,
    asks,
    asksBasis,
    nextStep: movedWithStep > 0 ? 'see-each' : 'none',
  };
}

/** Returns what the report cannot see of those who ask the old registry. */
export function unseenCallersText(report: MoveReport, t: Translate): string {
  const { callers = '', site } = report.from ?? {};
  const values = { ...namesOf(report, t), kind: site?.kind ?? '' };
  const known = ['told', 'partly', 'never'].includes(callers) ? callers : 'untold';
  return textFor(`move.blind-spot.${known}`, t, values);
}
