// `syncer plan`: shows what would be written, optionally with other rules, without writing it.

import { obstacleLine, obstaclesTo, reachOf } from '../../../proto/actions/obstacles.ts';
import { exitCodes } from '../../../proto/errors.ts';
import type { Offer, PlanItem } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { RuleEffects } from '../../../proto/gen/syncer/control/v1/rules.ts';
import { serviceTitle } from '../../model/service.ts';
import { textOption, type CommandSpec } from '../command.ts';
import { printProblems } from '../problem-list.ts';
import { readGiven } from '../read-file.ts';
import { printEffects } from '../rule-effects.ts';
import type { Session } from '../session.ts';

export const planCommand: CommandSpec = {
  name: 'plan',
  about: 'cli.about.plan',
  examples: ['syncer plan', 'syncer plan --rules new-rules.yaml --output wide'],
  options: [{ flags: '--rules <file>', about: 'cli.option.rules' }],
  list: true,
  exits: ['config', 'notFound'],
  async run(session, _args, options) {
    const file = textOption(options, 'rules');
    const rules = file === undefined ? undefined : readGiven(file);
    const client = await session.connect();
    const plan = await client.call('plan', { rules });
    // The writes also include those that the present rules have yet to make.
    const { of, from, to } = reachOf(plan.effects);
    const origins = of === 'all' ? of : [...of, ...plan.items.map(({ cluster }) => cluster)];
    const state = await client.call('getState', {});
    // What is listed as offered does not arrive during a pause.
    const paused =
      plan.offers.length === 0
        ? []
        : (state.peers?.peers ?? []).flatMap((peer) =>
            peer.exportPaused === true ? peer.cluster : [],
          );
    const obstacles = obstaclesTo({ to: [...to, ...paused], of: origins, from }, state);
    if (session.json) session.printJson({ ...plan, ...(obstacles.length > 0 && { obstacles }) });
    if (plan.problems.length > 0) {
      if (!session.json) printProblems(session, plan.problems);
      return exitCodes.config;
    }
    if (session.json) return exitCodes.ok;
    const { t } = session;
    if (plan.items.length === 0) session.line(t('cli.empty.plan', { unchanged: plan.unchanged }));
    else {
      session.line(summary(session, plan.items, plan.unchanged));
      session.line();
      session.table(plan.items, [
        { title: t('cli.column.action'), cell: actionCell },
        { title: t('cli.column.cluster'), cell: (item) => item.cluster },
        {
          title: t('cli.column.service'),
          cell: (item) => (item.service === undefined ? '' : serviceTitle(item.service)),
        },
        { title: t('cli.column.instance-id'), cell: (item) => item.instanceId || '–' },
        { title: t('cli.column.endpoint'), cell: endpointCell },
        { title: t('cli.column.reason'), cell: (item) => session.renderText(item.reason) },
        { title: t('cli.column.changes'), wide: true, cell: (item) => item.changes.join(', ') },
      ]);
    }
    if (plan.leftOut.length > 0) session.line();
    for (const { reason, count } of plan.leftOut) {
      session.paragraph(t('cli.say.left-out', { count, reason: session.renderText(reason) }), '  ');
    }
    for (const rule of plan.idleRules)
      session.paragraph(t('cli.say.idle-rule', { rule }), '  ', '! ');
    if (plan.effects !== undefined) printEffects(session, withoutRepeats(plan.effects));
    for (const one of obstacles) session.paragraph(obstacleLine(one, t), '  ', '! ');
    if (plan.offers.length > 0) printOffers(session, plan.offers);
    session.line();
    session.line(t('cli.say.nothing-written'));
    return exitCodes.ok;
  },
};

/** The table of writes already has the addresses that change here, and `idleRules` the rules that match nothing. */
function withoutRepeats({ changes, warnings, ...rest }: RuleEffects): RuleEffects {
  return {
    ...rest,
    changes: changes.map((each) => (each.here ? { ...each, addressCount: 0 } : each)),
    warnings: warnings.filter(({ kind }) => kind !== 'idle'),
  };
}

/** Prints which sites are offered which services. */
function printOffers(session: Session, offers: readonly Offer[]): void {
  const { t } = session;
  session.line();
  session.table(offers, [
    {
      title: t('cli.column.offered-to'),
      cell: ({ everybody, clusters }) => {
        if (everybody) return t('cli.say.offered-to-all');
        return clusters.join(', ') || { text: t('cli.say.offered-to-none'), tone: 'warning' };
      },
    },
    { title: t('cli.column.instances'), cell: (offer) => `${offer.instances}`, align: 'right' },
    {
      title: t('cli.column.services'),
      cell: (offer) => offer.services.map(serviceTitle).join(', '),
    },
    { title: t('cli.column.rule'), cell: (offer) => offer.rule || '–' },
  ]);
}

/** Removals stand out, because they matter most in a plan. */
function actionCell(item: PlanItem): { text: string; tone: 'bad' | 'warning' | 'good' | 'plain' } {
  const text = item.held ? `◆ ${item.action}` : item.action;
  if (item.held) return { text, tone: 'warning' };
  if (item.action.startsWith('remove')) return { text, tone: 'bad' };
  return { text, tone: item.action === 'add' ? 'good' : 'plain' };
}

/** Returns the address that consumers will call, after the current one if they differ. */
function endpointCell({
  endpoints: [then = '–'],
  endpointsBefore: [now = then],
}: PlanItem): string {
  return now === then ? then : `${now} → ${then}`;
}

function summary(session: Session, items: readonly PlanItem[], unchanged: number): string {
  const count = (test: (item: PlanItem) => boolean): number => items.filter(test).length;
  return session.t('cli.say.plan', {
    added: count(({ action }) => action === 'add' || action === 'create-service'),
    changed: count(({ action }) => action.startsWith('update') || action === 'release-service'),
    removed: count(({ action, held }) => action.startsWith('remove') && !held),
    held: count(({ held }) => held),
    unchanged,
  });
}
