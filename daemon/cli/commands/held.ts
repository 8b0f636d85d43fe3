// `syncer held`: lists removals that wait for a person, and records that person's decision.

import { decideHeld, maxServices, type Selection } from '../../../proto/actions/held.ts';
import { SyncerError, wrongArgument } from '../../../proto/errors.ts';
import { actionCommand } from '../actions/action-command.ts';
import { atAnySites } from '../actions/run-action.ts';
import {
  textOption,
  planOptions,
  type ActionOf,
  type CommandSpec,
  type OptionSpec,
  type OptionValues,
} from '../command.ts';
import { durationOption } from '../duration.ts';
import { printEmpty, unknownSite } from '../empty-list.ts';
import { fetchGroup, printElsewhere, printReview, fetchReview } from '../held-review.ts';
import { numberOption } from '../paging.ts';
import type { Session } from '../session.ts';

const selectionOptions: readonly OptionSpec[] = [
  { flags: '--site <name>', about: 'cli.option.held-cluster' },
  { flags: '--service <name>', about: 'cli.option.held-service' },
  { flags: '--all', about: 'cli.option.held-all' },
  ...planOptions,
];

/** Services that are printed without `--limit`. With the facts above them, they fit on a small screen. */
const shownServices = 10;

const reviewCommand: CommandSpec = {
  name: 'review',
  about: 'cli.about.held-review',
  examples: ['syncer held', 'syncer held review --site shanghai --limit 100'],
  options: [
    { flags: '--site <name>', about: 'cli.option.cluster' },
    { flags: '--limit <rows>', about: 'cli.option.limit' },
  ],
  list: true,
  async run(session, _args, options) {
    const client = await session.connect();
    const site = textOption(options, 'site') ?? '';
    const limit =
      numberOption(options, 'limit', maxServices) ?? (session.json ? maxServices : shownServices);
    const review = await fetchReview(session, { cluster: site, limit });
    if (session.json)
      session.printJson({ ...(await client.call('listHeld', { cluster: site })), ...review });
    else {
      if (review.sites.length === 0) await printEmpty(session, 'cli.empty.held', options);
      printReview(session, review);
    }
  },
};

const listCommand: CommandSpec = {
  name: 'list',
  about: 'cli.about.held-list',
  examples: ['syncer held list', 'syncer held list --site shanghai'],
  options: [{ flags: '--site <name>', about: 'cli.option.cluster' }],
  list: true,
  async run(session, _args, options) {
    const client = await session.connect();
    const { held } = await client.call('listHeld', {
      cluster: textOption(options, 'site') ?? '',
    });
    if (session.json) {
      session.printJson({ held });
      return;
    }
    const { t, words } = session;
    if (held.length === 0) {
      await printEmpty(session, 'cli.empty.held', options);
      return;
    }
    const nowMs = session.nowMs();
    session.table(held, [
      { title: 'ID', cell: (row) => row.id },
      { title: t('cli.column.service'), cell: (row) => row.service },
      { title: t('cli.column.endpoint'), cell: (row) => row.endpoint },
      { title: t('cli.column.cluster'), cell: (row) => row.cluster },
      { title: t('cli.column.origin-id'), cell: (row) => row.originInstanceId },
      { title: t('cli.column.since'), cell: (row) => words.ago(row.heldSinceMs, nowMs) },
      { title: t('cli.column.decision'), cell: (row) => words.state(row.decision) },
      { title: t('cli.column.reason'), cell: (row) => session.renderText(row.reason) },
    ]);
  },
};

const approveCommand: CommandSpec = {
  name: 'approve',
  arguments: '[ids...]',
  about: 'cli.about.held-approve',
  examples: [
    'syncer held approve 3f1c',
    'syncer held approve --site shanghai',
    'syncer held approve --site shanghai --service orders',
    'syncer held approve --site shanghai --at all',
    'syncer held approve --site shanghai --kept',
  ],
  options: [...selectionOptions, { flags: '--kept', about: 'cli.option.held-kept' }],
  exits: ['notFound'],
  ...atAnySites(decision('approve')),
};

const keepCommand: CommandSpec = {
  name: 'keep',
  arguments: '[ids...]',
  about: 'cli.about.held-keep',
  examples: ['syncer held keep 3f1c --for 1h', 'syncer held keep --all'],
  options: [...selectionOptions, { flags: '--for <duration>', about: 'cli.option.keep-for' }],
  exits: ['notFound'],
  ...atAnySites(decision('keep')),
};

export const heldCommand: CommandSpec = {
  name: 'held',
  about: 'cli.about.held',
  examples: [],
  subcommands: [reviewCommand, listCommand, approveCommand, keepCommand],
  // `syncer held` without a subcommand only shows them, which is harmless.
  defaultSubcommand: 'review',
};

function decision(method: 'approve' | 'keep'): ActionOf {
  return async (session, ids, options, isPlanned) => {
    const forMs = durationOption(options, 'for');
    // Scripts get the error about a missing daemon before that about a missing selection.
    await session.connect();
    const [origin = '', service = ''] = ['site', 'service'].map((name) =>
      textOption(options, name),
    );
    // Each site has its own ids.
    if (isPlanned && ids.length > 0)
      throw wrongArgument('[ids...]', ids.join(' '), '--site | --all');
    const given = isPlanned ? { ...options, service: undefined } : options;
    const selection = await selectionFrom(session, `syncer held ${method}`, ids, given);
    const withKept = options.kept === true;
    const meant = method === 'approve' && !isPlanned ? await heldOf(session, selection) : [];
    const removed = meant.filter(({ decision }) => withKept || decision !== 'keep');
    const origins = [...new Set(removed.map(({ cluster }) => cluster))];
    const of = isPlanned
      ? { origin, service, withKept }
      : { origins, selections: [selection], withKept, count: 0, losing: 0, losers: [] };
    const action = decideHeld({ method, of, forMs });
    return actionCommand({
      action,
      subject: origin,
      planJson(subjects) {
        const held = subjects.map(({ origins: [cluster = ''], count }) => ({ cluster, count }));
        return held.length === 0 ? {} : { action: method, held };
      },
      resultJson: (result) => result,
      async printResult(result) {
        for (const line of action.report(result, session.t).lines) session.line(line);
        const count = meant.length - removed.length;
        if (count > 0) session.paragraph(session.t('cli.say.kept-stay', { count }));
        if (!isPlanned) await printElsewhere(session, origin);
      },
    });
  };
}

async function heldOf(session: Session, selection: Selection) {
  const { held } = await (await session.connect()).call('listHeld', { cluster: '' });
  const ids = new Set('ids' in selection ? selection.ids : []);
  return held.filter(({ id, cluster, originServiceId }) => {
    if ('group' in selection) {
      const { group } = selection;
      return cluster === group.cluster && group.originServiceIds.includes(originServiceId);
    }
    return 'cluster' in selection
      ? cluster === selection.cluster
      : 'all' in selection || ids.has(id);
  });
}

/**
 * Requires exactly one kind of selection, so that nobody selects all by accident. Rejects with `request.not-found` for a
 * mistyped id or site: the copies that a person wanted to keep would be removed.
 */
async function selectionFrom(
  session: Session,
  command: string,
  ids: readonly string[],
  options: OptionValues,
): Promise<Selection> {
  const site = textOption(options, 'site');
  const given = [ids.length > 0, site !== undefined, options.all === true].filter(Boolean);
  if (given.length === 0) {
    const argument = '<ids...> | --site <name> | --all';
    throw new SyncerError('request.missing-argument', { command, argument });
  }
  if (given.length > 1) {
    const [argument, value] = site === undefined ? ['[ids...]', ids.join(' ')] : ['--site', site];
    throw wrongArgument(argument, value, '[ids...] | --site | --all');
  }
  const service = textOption(options, 'service');
  if (service !== undefined && site === undefined) {
    throw wrongArgument('--service', service, '--site <name> --service <name>');
  }
  if (site !== undefined) {
    if ((await unknownSite(session, options)) !== undefined) {
      throw new SyncerError('request.not-found', { kind: 'cluster', name: site });
    }
    return service === undefined
      ? { cluster: site }
      : { group: await fetchGroup(session, site, service) };
  }
  if (options.all === true) return { all: true };
  const { held } = await (await session.connect()).call('listHeld', { cluster: '' });
  const known = new Set(held.map(({ id }) => id));
  const wrong = ids.find((id) => !known.has(id));
  if (wrong !== undefined) {
    throw new SyncerError('request.not-found', { kind: 'held', name: wrong });
  }
  return { ids: [...ids] };
}
