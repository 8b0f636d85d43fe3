// An incident as a row of a list: a sign, what happened, and what came of it. The daemon's sentence has all the facts.

import type { Incident, Text } from '../../proto/gen/syncer/control/v1/control.ts';
import {
  formatDuration,
  laterParameters,
  parametersOf,
  renderSentence,
  timeOfDay,
} from '../../proto/status/health.ts';
import {
  groupHistory,
  isOpen,
  isTrouble,
  nameSites,
  type Group,
  type Recorded,
  type Relayed,
} from '../../proto/status/incidents.ts';
import type { MessageKey, MessageParameters, Translate } from '../../proto/text/translate.ts';
import type { Tone } from '../components/tone.ts';

const tones = {
  silent: 'silent',
  away: 'off',
  paused: 'paused',
  closed: 'off',
  registry: 'bad',
  origin: 'bad',
  held: 'held',
  restart: 'off',
  failed: 'warn',
  down: 'bad',
  joined: 'good',
  leader: 'good',
  configured: 'good',
  changes: 'good',
} as const satisfies Record<string, Tone>;
type Kind = keyof typeof tones;

interface IncidentWords {
  readonly tone: Tone;
  readonly title: string;
  /** May be empty. */
  readonly detail: string;
  readonly when: string;
}

const dayMs = 86_400_000;

/** Returns how many problems have ended within a day. */
export function countRecent(all: readonly Incident[], nowMs: number, sites?: Relayed): number {
  const recent = all.filter((one) => !isOpen(one) && nowMs - one.lastMs < dayMs && isTrouble(one));
  return groupHistory(recent, sites).length;
}

export function describeGroup(group: Group<Recorded>, t: Translate, nowMs: number): IncidentWords {
  const effects = group.flatMap(({ cluster, isEffect }) => (isEffect ? cluster : []));
  const first = group.reduce((a, b) => (b.fromMs < a.fromMs && !b.isEffect ? b : a));
  const words = describeIncident(first, t, nowMs);
  if (group.length === 1) return words;
  if (effects.length > 0)
    return { ...words, detail: t('ui.incident.effects', { names: nameSites(effects, t) }) };
  const { kind } = first;
  const title = t('ui.incident.group', { kind, count: group.length, open: isOpen(first) });
  if (kind === 'leader') return { ...words, tone: 'warn', title, detail: '' };
  const sites = group.map(({ cluster }) => cluster);
  return { ...words, title, detail: nameSites(sites, t) };
}

export function describeIncident(incident: Incident, t: Translate, nowMs: number): IncidentWords {
  const [head, ...rest] = incident.text;
  const when = whenOf(incident, t, nowMs);
  // A later daemon may know more kinds.
  if (head === undefined || !Object.hasOwn(tones, incident.kind)) {
    return { tone: 'unknown', title: renderSentence(incident.text, t, nowMs), detail: '', when };
  }
  const kind = incident.kind as Kind;
  const seconds = Math.round((instantOf(head, 'to') - incident.fromMs) / 1_000);
  const time = formatDuration(Math.max(1, seconds) * 1_000, t);
  const facts = { ...laterParameters[head.key], ...parametersOf(head.arguments, t, nowMs), time };
  const clauses = [
    ...ownClauses(kind, facts, rest.length > 0, t),
    ...rest.map((text) => t(text.key as MessageKey, parametersOf(text.arguments, t, nowMs))),
  ].join(t('health.sentence.separator'));
  const detail = clauses === '' ? '' : t('health.sentence.whole', { clauses });
  return {
    tone: tones[kind],
    title: t(`ui.incident.title.${kind}`, facts),
    // That of a change may begin with a name or a key.
    detail:
      kind === 'configured' || kind === 'leader'
        ? detail
        : detail.charAt(0).toUpperCase() + detail.slice(1),
    when,
  };
}

/** Returns the facts of the sentence's beginning that the title leaves out. */
function ownClauses(
  kind: Kind,
  facts: MessageParameters,
  hasMore: boolean,
  t: Translate,
): readonly string[] {
  switch (kind) {
    case 'silent':
    case 'away':
      return hasMore ? [] : [t('ui.incident.kept', facts)];
    case 'paused':
    case 'closed':
      return (facts.by ?? '') === '' ? [] : [t('ui.incident.by', facts)];
    case 'registry':
    case 'origin':
      return facts.cause === 'suspicious_loss' ? [] : [t('ui.incident.cause', facts)];
    case 'restart':
      return [t('ui.incident.restart', facts)];
    case 'held':
      if (facts.waiting !== 0) return [t('ui.incident.waiting', { count: facts.waiting ?? 0 })];
      return hasMore ? [] : [t('ui.incident.settled')];
    case 'changes':
      return (
        ['added', 'changed', 'rewritten', 'replaced', 'withheld', 'offered', 'removed'] as const
      )
        .filter((name) => facts[name] !== 0)
        .map((name) => t(`ui.incident.${name}`, { count: facts[name] ?? 0 }));
    case 'down':
      return [t('ui.incident.down', facts)];
    case 'leader':
      return [String(facts.what)];
    case 'failed':
    case 'joined':
    case 'configured':
      return [];
  }
}

function whenOf(incident: Incident, t: Translate, nowMs: number): string {
  const { fromMs } = incident;
  if (isOpen(incident)) return t('ui.incident.since', { time: timeOfDay(fromMs, t, nowMs) });
  const time = timeOfDay(fromMs, t, fromMs);
  const today = new Date(nowMs).setHours(0, 0, 0, 0);
  if (fromMs >= today) return t('ui.incident.today', { time });
  const yesterday = new Date(today - 1).setHours(0, 0, 0, 0);
  return fromMs >= yesterday ? t('ui.incident.yesterday', { time }) : timeOfDay(fromMs, t, nowMs);
}

function instantOf(text: Text, name: string): number {
  const value = text.arguments.find((argument) => argument.name === name)?.value;
  return value?.$case === 'atSecondMs' ? value.atSecondMs : 0;
}
