// `syncer history`: how long a site was connected in the last day and month, and its incidents.

import { SyncerError } from '../../../proto/errors.ts';
import type { SiteHistory } from '../../../proto/gen/syncer/control/v1/site_history.ts';
import {
  connectedShare,
  lastDays,
  lastQuarters,
  marksOf,
  summarize,
  wholeOf,
} from '../../../proto/status/site-periods.ts';
import type { CommandSpec } from '../command.ts';
import type { Session } from '../session.ts';

export const historyCommand: CommandSpec = {
  name: 'history',
  arguments: '<site>',
  about: 'cli.about.history',
  examples: ['syncer history shanghai', 'syncer history shanghai --json | jq .samples'],
  list: true,
  exits: ['notFound'],
  async run(session, [site = '']) {
    const client = await session.connect();
    const history = await client.call('getSiteHistory', { site });
    const { identity, peers } = await client.call('getState', {});
    const isOwn = site === identity?.cluster;
    const isKnown = isOwn || peers?.peers.some(({ cluster }) => cluster === site) === true;
    if (!isKnown && history.spans.length === 0) {
      throw new SyncerError('request.not-found', { kind: 'cluster', name: site });
    }
    if (session.json) session.printJson(history);
    else printHistory(session, history, isOwn);
  },
};

function printHistory(session: Session, { spans, nowMs }: SiteHistory, isOwn: boolean): void {
  const { t, words } = session;
  const periods = { day: wholeOf(lastQuarters(nowMs)), month: wholeOf(lastDays(nowMs)) };
  for (const range of ['day', 'month'] as const) {
    const summary = summarize(spans, periods[range]);
    const share = connectedShare(summary, isOwn);
    const text =
      share === undefined
        ? t('ui.site.not-recorded')
        : t('cli.say.history-share', {
            own: isOwn,
            share: words.percent(share.share),
            least: share.isLowerBound,
            recorded: words.duration(share.ofMs),
          });
    session.paragraph(t('ui.site.at', { time: t(`ui.site.range.${range}`), text }));
  }
  const incidents = marksOf(spans, periods.month).toReversed();
  if (incidents.length === 0) return;
  session.line();
  session.table(incidents, [
    { title: t('ui.site.time'), cell: ({ fromMs }) => words.time(fromMs) },
    {
      title: t('ui.site.incident'),
      cell: ({ state, durationMs, count }) =>
        t('ui.site.total', {
          word: t(`ui.site.past.${state}`),
          duration: words.duration(durationMs),
          count,
        }),
    },
  ]);
}
