// What is said of one direction: on its arrow, on hover and focus, and in the table twin.

import type { Link } from '../../proto/gen/syncer/control/v1/control.ts';
import { formatDuration } from '../../proto/health.ts';
import { formatBriefly, formatCount, formatLag } from '../lib/format.ts';
import { daemonState } from '../lib/daemon-state.svelte.ts';
import { language } from '../lib/language.svelte.ts';
import { stateLabel } from '../lib/labels.ts';
import { linkStyleOf } from './view.ts';

/** The median where it was measured, else the state with its age; empty: nothing to be said here. */
export function linkLabel(link: Link, nowMs: number): string {
  const { t, locale } = language;
  if (linkStyleOf(link) === 'measured') {
    const { p50Ms, p50ErrorMs } = link.lag ?? {};
    // There is no room for the error, except for the `≥` of an incomplete measurement.
    return p50Ms === undefined
      ? ''
      : formatLag(p50Ms, p50ErrorMs === undefined ? undefined : 0, locale);
  }
  // The details and the remedy stand above the picture.
  if (link.state === 'paused' || link.state === 'refused') return stateLabel(link.state);
  return t('ui.topology.state-for', {
    state: stateLabel(link.state),
    duration: formatBriefly(nowMs - link.sinceMs, t),
  });
}

/** Everything that is known of it, in sentences. */
export function linkSentence(link: Link, nowMs: number): string {
  const { t, locale } = language;
  const { connection, heardMs, offsetMs } = daemonState;
  const isKnown = connection.state === 'connected';
  const parts = [
    t('ui.topology.link', {
      from: link.from,
      to: link.to,
      state: stateLabel(isKnown ? link.state : 'unknown'),
      duration: secondsOf(nowMs - (isKnown ? link.sinceMs : heardMs + offsetMs)),
    }),
  ];
  if (link.reason !== '') parts.push(t('ui.topology.reason', { reason: link.reason }));
  if (link.instances !== undefined) {
    parts.push(t('ui.topology.carries', { count: link.instances }));
  }
  if (link.lag === undefined) parts.push(t('ui.topology.measured-there', { cluster: link.to }));
  else if (link.lag.p50Ms === undefined) {
    // On any other link, there may have been changes that did not arrive.
    if (link.state === 'connected') parts.push(t('ui.topology.no-sample'));
  } else {
    parts.push(
      t('ui.topology.delay', {
        p50: formatLag(link.lag.p50Ms, link.lag.p50ErrorMs, locale),
        p99:
          link.lag.p99Ms === undefined
            ? stateLabel('unknown')
            : formatLag(link.lag.p99Ms, link.lag.p99ErrorMs, locale),
        samples: formatCount(link.lag.samples, locale),
        window: formatDuration(link.lag.windowSeconds * 1_000, t),
      }),
    );
  }
  return parts.join(locale === 'zh-CN' ? '' : ' ');
}

function secondsOf(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1_000));
  return seconds === 0
    ? language.t('health.duration.seconds', { s: 0 })
    : formatDuration(seconds * 1_000, language.t);
}
