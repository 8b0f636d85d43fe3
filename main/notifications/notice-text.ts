// What a notification says, and the page that it opens. It has no countdown, because it is not updated.

import type { Condition, State } from '../../proto/gen/syncer/control/v1/control.ts';
import { renderText, timeOfDay } from '../../proto/status/health.ts';
import type { DaemonProcess } from '../../proto/ipc/contract.ts';
import type { Translate } from '../../proto/text/translate.ts';
import { faultHeadline, heldVerdict, routeOfAction } from '../../proto/status/verdict.ts';
import { wholeSentence } from '../tray/tray-view.ts';
import { outageKey, type Cause } from './notice-policy.ts';

interface Known {
  readonly process: DaemonProcess;
  readonly state: State | undefined;
}

interface Words {
  readonly title: string;
  readonly body: string;
}

/** Desktops cut the body after two or three lines. */
const maxNamed = 4;

export function wordsOf(
  { key, conditions }: Cause,
  known: Known,
  t: Translate,
  nowMs: number,
): Words {
  const [first] = conditions;
  if (first?.text === undefined) {
    return { title: wholeSentence(known, t, nowMs), body: t('desktop.notice.process-body') };
  }
  const peers = known.state?.peers?.peers ?? [];
  const sinceMs = Math.min(...conditions.map((one) => one.sinceMs ?? nowMs));
  const time = timeOfDay(sinceMs, t, nowMs);
  if (key === outageKey) {
    const silent = peers.filter(({ cluster }) =>
      conditions.some(({ subject }) => subject === cluster),
    );
    const endMs = Math.min(...silent.map(({ expiresAtMs }) => expiresAtMs ?? Infinity));
    const kept = t('desktop.notice.kept', {
      copies: silent.reduce((sum, { copies }) => sum + copies, 0),
      ends: endMs !== Infinity,
      end: endMs === Infinity ? '' : timeOfDay(endMs, t, nowMs),
    });
    if (conditions.length === 1) {
      return { title: t('desktop.notice.silent', { subject: first.subject, time }), body: kept };
    }
    const title = t('desktop.notice.outage', { count: conditions.length, time });
    return { title, body: `${subjectsOf(conditions, t)} ${kept}` };
  }
  if (key === 'held-removals') {
    const { headline, detail } = heldVerdict(peers);
    const body = detail.map((text) => renderText(text, t, nowMs)).join(' ');
    return { title: renderText(headline, t, nowMs), body };
  }
  if (key.startsWith('registry-')) {
    const title = renderText(faultHeadline(first), t, nowMs);
    return { title, body: t('desktop.notice.registry-body', { time }) };
  }
  const [title = ''] = renderText(first.text, t, nowMs).split(/(?<=[.。])\s*(?=\p{Lu}|\p{Lo})/u);
  const others = conditions.slice(1).filter(({ subject }) => subject !== first.subject);
  const body = [
    ...(others.length === 0 ? [] : [t('desktop.notice.also', { subjects: subjectsOf(others, t) })]),
    ...(first.remedy === undefined ? [] : [renderText(first.remedy, t, nowMs)]),
  ];
  return { title, body: body.join(' ') };
}

function subjectsOf(conditions: readonly Condition[], t: Translate): string {
  const names = conditions.map(({ subject }) => subject).sort();
  return t('desktop.notice.subjects', {
    named: names.slice(0, maxNamed).join(t('ui.app.list-separator')),
    more: Math.max(0, names.length - maxNamed),
  });
}

/** Returns the page that explains the problem and offers a solution. */
export function routeOf({ category, conditions: [first, ...others] }: Cause): string {
  switch (category) {
    case 'held':
      return 'held';
    case 'peers':
      if (others.length > 0) return 'overview';
      return first?.code.startsWith('peer-') === true
        ? routeOfAction({ do: 'site', site: first.subject })
        : 'clusters';
    case 'registry':
      return 'diagnostics';
    case 'daemon':
      return 'settings';
  }
}
