// `syncer retire` removes the copies of a closed site from the registry, `syncer withdraw` all copies.
// `syncer quarantine` only takes those of a silent site out of service.

import { setTimeout } from 'node:timers/promises';
import type { ControlClient } from '../../../proto/control/client.ts';
import { listOf } from '../../../proto/control/held-facts.ts';
import { exitCodes, wrongArgument } from '../../../proto/errors.ts';
import type { CloseSiteResponse } from '../../../proto/gen/syncer/control/v1/control.ts';
import { isAway } from '../../move/withdraw.ts';
import { serviceTitle } from '../../model/service.ts';
import { dryRunOption, type CommandSpec, type OptionSpec, type OptionValues } from '../command.ts';
import { isConfirmed } from '../confirm.ts';
import type { Session } from '../session.ts';

const options: readonly OptionSpec[] = [
  { flags: '--yes', about: 'cli.option.yes' },
  dryRunOption,
  { flags: '--undo', about: 'cli.option.undo' },
];

export const retireCommand: CommandSpec = {
  name: 'retire',
  arguments: '<site>',
  about: 'cli.about.retire',
  examples: ['syncer retire shanghai', 'syncer retire shanghai --yes'],
  options,
  exits: ['notFound'],
  run: (session, [site = ''], given) => close(session, site, given),
};

export const withdrawCommand: CommandSpec = {
  name: 'withdraw',
  about: 'cli.about.withdraw',
  examples: ['syncer withdraw', 'syncer withdraw --yes', 'syncer withdraw --undo'],
  options,
  run: (session, _args, given) => close(session, '', given),
};

/** Services that a plan names; `--json` has all. */
const shownServices = 20;
const pollIntervalMs = 500;
/** The command gives up after this time without progress. */
const timeoutMs = 30_000;

/** Removes the copies of `site`, or all copies if it is empty. */
async function close(session: Session, site: string, given: OptionValues): Promise<number> {
  const { t, json } = session;
  const what = site === '' ? t('cli.say.closing-all') : site;
  const client = await session.connect();
  const ask = (action: string): Promise<CloseSiteResponse> =>
    client.call('closeSite', { cluster: site, action });
  const isDry = given.dryRun === true;
  if (given.undo === true) {
    if (isDry) throw wrongArgument('--dry-run', '--undo', '--dry-run | --undo');
    await ask('reopen');
    if (json) session.printJson({ reopened: true });
    else session.line(t('cli.say.closing-undone', { what }));
    return exitCodes.ok;
  }
  const plan = await ask('plan');
  if (!json) showPlan(session, plan, what);
  // `withdraw` also prevents future copies, so it makes sense even if there are none yet.
  const isNothing = plan.services.length === 0 && site !== '';
  if (isDry || (!isNothing && given.yes !== true && !(await isConfirmed(session)))) {
    if (json) session.printJson({ done: false, ...plan });
    else if (!isDry) session.line(t('cli.say.closing-needs-yes'));
    return exitCodes.ok;
  }
  await ask('close');
  const left = await watch(session, client, site);
  // The syncer is uninstalled after a withdrawal, and may know nothing of a registry that it cannot read.
  const reason = site === '' ? (await client.call('getState', {})).registry?.reason : undefined;
  const isUnread = isAway(reason) || reason === 'starting';
  const isDone = left.services.length === 0 && !isUnread;
  if (json) session.printJson({ done: isDone, planned: plan, left });
  else if (isDone) session.line(t('cli.say.closing-done', { what }));
  else if (session.io.interrupt.aborted) session.line(t('cli.say.closing-goes-on'));
  else if (isUnread) session.paragraph(t('cli.say.closing-unread'));
  else session.paragraph(t('cli.say.closing-stuck', figures(left)));
  return isDone ? exitCodes.ok : exitCodes.failure;
}

function figures({ copies, services }: CloseSiteResponse): { copies: number; services: number } {
  return { copies, services: services.length };
}

function showPlan(session: Session, plan: CloseSiteResponse, what: string): void {
  const { t, words } = session;
  if (plan.services.length === 0) {
    session.line(t('cli.say.closing-none', { what }));
    return;
  }
  const removed = plan.services.filter((service) => service.removed).length;
  session.paragraph(t('cli.say.closing-plan', { what, ...figures(plan), removed }));
  session.line();
  session.table(plan.services.slice(0, shownServices), [
    {
      title: t('cli.column.service'),
      cell: ({ key }) => (key === undefined ? '' : serviceTitle(key)),
    },
    { title: t('cli.column.copies'), align: 'right', cell: ({ copies }) => words.count(copies) },
    { title: t('cli.column.removed'), cell: (service) => (service.removed ? '✓' : '–') },
  ]);
  const more = plan.services.length - shownServices;
  if (more > 0) session.line(`… + ${words.count(more)}`);
  session.line();
}

/** Shows the rest until nothing is left, somebody interrupts, or there is no more progress. */
async function watch(
  session: Session,
  client: ControlClient,
  site: string,
): Promise<CloseSiteResponse> {
  const { io, json, t } = session;
  const leftNow = (): Promise<CloseSiteResponse> =>
    client.call('closeSite', { cluster: site, action: 'plan' });
  let left = await leftNow();
  let progressMs = io.clock.monotonicMs();
  while (left.services.length > 0 && !io.interrupt.aborted) {
    if (io.clock.monotonicMs() - progressMs > timeoutMs) break;
    if (!json && io.isTerminal) io.out(`\r\x1b[K${t('cli.say.closing-left', figures(left))}`);
    await setTimeout(pollIntervalMs, undefined, { signal: io.interrupt }).catch(() => undefined);
    const now = await leftNow();
    if (now.copies < left.copies || now.services.length < left.services.length) {
      progressMs = io.clock.monotonicMs();
    }
    left = now;
  }
  if (!json && io.isTerminal) io.out('\r\x1b[K');
  return left;
}

export const quarantineCommand: CommandSpec = {
  name: 'quarantine',
  arguments: '<site>',
  about: 'cli.about.quarantine',
  examples: [
    'syncer quarantine shanghai --dry-run',
    'syncer quarantine shanghai',
    'syncer quarantine shanghai --undo',
  ],
  options: [dryRunOption, { flags: '--undo', about: 'cli.option.undo' }],
  exits: ['notFound'],
  async run(session, [site = ''], options) {
    const client = await session.connect();
    const action = options.dryRun === true ? 'plan' : options.undo === true ? 'end' : 'start';
    const { copies, losing, unlisted } = await client.call('quarantine', { cluster: site, action });
    if (session.json) {
      session.printJson({ action, copies, losing, unlisted });
      return;
    }
    const { t } = session;
    session.paragraph(t('quarantine.outcome', { action, site, copies }));
    if (action !== 'end') {
      session.paragraph(t('quarantine.losing', { count: losing.length, names: listOf(losing, t) }));
    }
    if (unlisted > 0) session.paragraph(t('quarantine.unlisted', { count: unlisted, site }));
  },
};
