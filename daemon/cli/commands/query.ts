// `syncer query`: asks every cluster of the pool for the instances of a service.

import type { ClusterAnswer } from '../../../proto/gen/syncer/control/v1/control.ts';
import { exitCodes } from '../../../proto/errors.ts';
import { isLoss } from '../../../proto/status/failures.ts';
import { renderSentence } from '../../../proto/status/health.ts';
import { unansweredNotes } from '../../../proto/text/query-notes.ts';
import { textOption, type CommandSpec } from '../command.ts';
import { durationFrom } from '../duration.ts';
import { numberOption } from '../paging.ts';
import { endpointCell } from '../status-view.ts';
import { fetchStatus } from './status.ts';

export const queryCommand: CommandSpec = {
  name: 'query',
  arguments: '<service> [instance]',
  about: 'cli.about.query',
  examples: ['syncer query payments', 'syncer query payments 7062417b --json'],
  options: [
    { flags: '--timeout <time>', about: 'cli.option.timeout' },
    { flags: '--limit <rows>', about: 'cli.option.limit' },
  ],
  list: true,
  exits: ['notFound'],
  async run(session, [service = '', instance = ''], options) {
    const text = textOption(options, 'timeout') ?? '';
    const timeoutMs = /\p{L}/u.test(text)
      ? Math.min(durationFrom('--timeout', text), 300_000)
      : (numberOption(options, 'timeout', 300) ?? 0) * 1_000;
    const client = await session.connect();
    const request = {
      service,
      instance,
      timeoutMs,
      limit: numberOption(options, 'limit', 5_000) ?? 0,
    };
    const answer = await client.call('query', request);
    const code = answer.answers.length === 0 ? exitCodes.notFound : exitCodes.ok;
    if (session.json) {
      session.printJson(answer);
      return code;
    }
    const { t } = session;
    if (answer.answers.length === 0) session.line(t('cli.empty.query', { service }));
    else {
      const outdated = new Set(answer.lastKnown.map(({ cluster }) => cluster));
      session.table(answer.answers.flatMap(rowsOf), [
        { title: t('cli.column.cluster'), cell: (row) => row.cluster },
        { title: t('cli.column.service'), cell: (row) => row.service },
        { title: t('cli.column.endpoint'), cell: (row) => endpointCell(session, row.endpoint) },
        {
          title: t('cli.column.status'),
          cell: ({ cluster, status }) =>
            outdated.has(cluster) ? t('cli.say.query-status-then', { status }) : status,
        },
        { title: t('cli.column.instance-id'), cell: (row) => row.id },
      ]);
    }
    for (const { cluster, truncated, error, instances: total } of answer.answers) {
      if (error !== '') session.paragraph(t('cli.say.query-failed', { cluster, detail: error }));
      else if (truncated) session.paragraph(t('cli.say.query-more', { cluster, total }));
    }
    for (const note of unansweredNotes(answer, t)) session.paragraph(note);
    if (answer.silent.length === 0) return code;
    const { failures } = await fetchStatus(session, client, await client.call('getState', {}));
    for (const { site, others, isolated, headline } of failures.filter(isLoss)) {
      if ([site, ...others, ...isolated].some((name) => answer.silent.includes(name)))
        session.paragraph(renderSentence([headline], t, session.nowMs()), '  ', '! ');
    }
    return code;
  },
};

function rowsOf({ cluster, hits, truncated }: ClusterAnswer) {
  return hits.flatMap(({ service, instances }) => {
    const name = `${service?.name ?? ''} ${service?.version ?? ''}`;
    // A service may exist without instances.
    if (instances.length === 0 && !truncated)
      return [{ cluster, service: name, endpoint: '–', status: '–', id: '–' }];
    return instances.map((instance) => ({
      cluster,
      service: name,
      endpoint: instance.endpoints[0] ?? instance.hostName,
      status: instance.status,
      id: instance.instanceId,
    }));
  });
}
