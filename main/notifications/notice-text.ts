// What a notification says, and the page that it opens. It has no countdown, because it is not updated.

import type { Condition, Text } from '../../proto/gen/syncer/control/v1/control.ts';
import { renderText, textOf, timeOfDay } from '../../proto/status/health.ts';
import { outageWords } from '../../proto/status/outages.ts';
import { siteStates } from '../../proto/status/site-state.ts';
import type { Translate } from '../../proto/text/translate.ts';
import { heldVerdict, siteHeadline, warningHeadline } from '../../proto/status/verdict.ts';
import { chooseAction, remedyOf, routeAt, routeOfAction } from '../../proto/status/actions.ts';
import { factsOf, faultHeadline } from '../../proto/status/conditions.ts';
import { headlineOfGroup } from '../../proto/status/fleet.ts';
import { nameSites, type Reported } from '../../proto/status/incidents.ts';
import { wholeSentence, type Known } from '../tray/tray-view.ts';
import { isPresent, type Cause } from './notice-policy.ts';

interface Words {
  readonly title: string;
  readonly body: string;
}

/** Desktops cut the body after two or three lines. */
const maxNamed = 4;
/** They cut the title after one line. */
const maxTitle = 60;
const maxBody = 300;

export function chooseWords(
  { key, conditions, reported, failures: [failure, ...further] = [] }: Cause,
  known: Known,
  t: Translate,
  nowMs: number,
): Words {
  const say = (text: Text): string => renderText(text, t, nowMs);
  const peers = known.state?.peers?.peers ?? [];
  if (failure !== undefined) {
    const title = say(headlineOfGroup([failure, ...further]));
    const names = [failure, ...further].flatMap(({ site, isolated }) => [site, ...isolated]);
    const lost = peers.filter((one) => one.link !== 'connected' && names.includes(one.cluster));
    const sites = further.length > 0 ? nameSites(names, t, maxNamed) : '';
    if (lost.length === 0) return { title, body: sites || say(failure.remedy) };
    const endMs = Math.min(...lost.map(({ expiresAtMs }) => expiresAtMs ?? Infinity));
    const kept = t('desktop.notice.kept', {
      copies: lost.reduce((sum, { copies }) => sum + copies, 0),
      ends: endMs !== Infinity,
      end: endMs === Infinity ? '' : timeOfDay(endMs, t, nowMs),
    });
    return { title, body: `${sites} ${kept}`.trim() };
  }
  if (reported !== undefined) return reportedWords(reported.filter(isPresent), t, nowMs);
  const [first] = conditions;
  if (first?.text === undefined) {
    return { title: wholeSentence(known, t, nowMs), body: t('desktop.notice.process-body') };
  }
  const sinceMs = Math.min(...conditions.map((one) => one.sinceMs ?? nowMs));
  const time = timeOfDay(sinceMs, t, nowMs);
  if (key === 'held-removals') {
    const { headline, detail } = heldVerdict(peers);
    return { title: say(headline), body: detail.map(say).join(' ') };
  }
  if (factsOf(first).area === 'registry') {
    return { title: say(faultHeadline(first)), body: t('desktop.notice.registry-body', { time }) };
  }
  if (key === 'calls-requested') {
    const texts = conditions.slice(0, maxNamed).flatMap(({ text }) => text ?? []);
    return { title: t('desktop.notice.calls-requested'), body: texts.map(say).join(' ') };
  }
  const outages = outageWords(conditions);
  if (outages !== undefined) {
    return { title: say(outages.headline), body: outages.named.map(say).join(' ') };
  }
  const headline =
    warningHeadline(first) ?? (known.state && siteHeadline(first, siteStates(known.state)));
  const text = say(first.text);
  const [sentence = ''] = text.split(/(?<=[.。])\s*(?=\p{Lu}|\p{Lo})/u);
  const isTitle = headline === undefined && sentence.length <= maxTitle;
  const remedy = first.remedy === undefined ? '' : say(first.remedy);
  const others = conditions.map(({ subject }) => subject).filter((one) => one !== first.subject);
  const subjects = nameSites(others, t, maxNamed);
  const body = [
    ...(isTitle ? [] : [text]),
    ...(others.length === 0 ? [] : [t('health.group.also', { subjects })]),
    // A click opens the page, which has a button for each command.
    ...(isTitle ? [remedy.includes('“syncer ') ? text.slice(sentence.length).trim() : remedy] : []),
  ];
  return {
    title: isTitle ? sentence : say(headline ?? headlineOf(first)),
    body: body.join(' ').trim(),
  };
}

function reportedWords(reported: readonly Reported[], t: Translate, nowMs: number): Words {
  const [first] = reported;
  if (first === undefined)
    return { title: t('desktop.notice.more'), body: t('desktop.notice.more-body') };
  const names = [...new Set(reported.map(({ site }) => site.name))];
  const { text = headlineOf(first.condition) } = first.condition;
  // Linux desktops read markup in a body, with links and pictures, and this text comes from another machine.
  const said = renderText(text, t, nowMs).replaceAll('<', '‹').slice(0, maxBody);
  return {
    title: t('desktop.notice.sites', { count: names.length, site: first.site.name }),
    body:
      names.length === 1
        ? said
        : t('health.group.example', { names: nameSites(names, t, maxNamed), text: said }),
  };
}

function headlineOf(condition: Condition): Text {
  const { severity, subject } = condition;
  if (severity === 'error') return faultHeadline(condition);
  return textOf('desktop.notice.warning', { subject, named: String(subject !== '') });
}

/** Returns the page that explains the problem and offers a solution. */
export function routeOf(
  { category, conditions: [first, ...others], reported, failures }: Cause,
  isManager = false,
): string {
  if (failures !== undefined) return isManager ? 'all-sites' : 'overview';
  if (reported !== undefined) {
    const [only, second] = reported.filter(isPresent);
    return only && !second ? routeAt(only.site, remedyOf(only.condition)) : 'all-sites';
  }
  const area = first && factsOf(first).area;
  switch (category) {
    case 'held':
      return 'held';
    case 'peers':
      if (others.length > 0 || area === 'calls') return 'overview';
      return first !== undefined && area === 'peer'
        ? routeOfAction({ do: 'site', site: first.subject })
        : 'clusters';
    case 'registry': {
      if (first === undefined || area === 'registry') return 'diagnostics';
      const action = others.length === 0 ? chooseAction(first) : undefined;
      return action === undefined ? 'overview' : routeOfAction(action);
    }
    case 'daemon':
      return 'settings';
  }
}
