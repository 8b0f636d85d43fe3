// `syncer sites remove` and `syncer sites replace`.

import type { Action } from '../../../proto/actions/action.ts';
import { totalOf, type CopiesEverywhere } from '../../../proto/actions/fleet.ts';
import { removeMachine } from '../../../proto/actions/remove-machine.ts';
import {
  replaceMachine,
  replaceReplica,
  type Invited,
} from '../../../proto/actions/replace-machine.ts';
import { wrongArgument } from '../../../proto/errors.ts';
import { codeWord } from '../../../proto/text/invite-code.ts';
import { wordsOf } from '../../../proto/text/typed-text.ts';
import { actionCommand } from '../actions/action-command.ts';
import { atOneSite } from '../actions/run-action.ts';
import { dryRunOption, textOption, yesOption, type CommandSpec } from '../command.ts';
import type { Session } from '../session.ts';
import { lineMaker, lineOptions } from './machine-line.ts';
import { fleetOf, parseTargets, targetName } from './targets.ts';

interface PlanJson extends Partial<ReturnType<typeof copiesJson>> {
  readonly via: string;
  readonly registry?: string;
  readonly settings?: readonly string[];
  readonly missing?: readonly string[];
  readonly edges?: readonly string[];
}

export const removeCommand: CommandSpec = {
  name: 'remove',
  arguments: '<site>',
  about: 'cli.about.sites-remove',
  examples: ['syncer sites remove lab-3 --dry-run', 'syncer sites remove lab-3'],
  options: [yesOption, dryRunOption],
  exits: ['notFound', 'permission', 'failure'],
  ...atOneSite(async (session, [site = '']) => {
    refuseAt(session);
    return actionCommand({
      action: removeMachine(site, await fleetOf(session)),
      planJson: ({ members, withdrawn, edges, older, copies }) => ({
        site,
        done: members.length === 0 && copies.sites.every(({ services }) => services.length === 0),
        withdrawn,
        cutOff: edges,
        older,
        ...copiesJson(copies),
      }),
      resultJson: ({ isExpelled, isWithdrawn, left, invited }) => ({
        site,
        done: isExpelled && isWithdrawn && left.length === 0,
        left,
        invited,
      }),
    });
  }),
};

export const replaceCommand: CommandSpec = {
  name: 'replace',
  arguments: '<machine>',
  about: 'cli.about.sites-replace',
  examples: [
    'syncer sites replace lab-3 --program NEW.run --upgrade-key PUBLIC_KEY',
    'syncer sites replace lab-3 --via hub --addr sync.example.com:30191',
    'syncer sites replace hub/node-2',
  ],
  options: [
    { flags: '--via <site>', about: 'cli.option.replace-via' },
    { flags: '--addr <host:port>', about: 'cli.option.invite-addr' },
    { flags: '--registry-addr <url>', about: 'cli.option.replace-registry' },
    ...lineOptions,
    yesOption,
    dryRunOption,
  ],
  exits: ['notFound', 'permission', 'failure'],
  ...atOneSite(async (session, [typed = ''], options) => {
    refuseAt(session);
    const targets = parseTargets([typed]);
    const [target, another] = targets === 'all' ? [] : targets;
    if (target === undefined || another !== undefined)
      throw wrongArgument('machine', typed, 'SITE | SITE/NODE');
    const { site, node } = target;
    const wish = {
      site,
      via: textOption(options, 'via'),
      addresses: wordsOf(textOption(options, 'addr') ?? ''),
      registry: textOption(options, 'registryAddr'),
    };
    const lineOf = await lineMaker(session, options);
    const withLine = <Plan>(action: Action<Plan, Invited>, planJson: (plan: Plan) => PlanJson) =>
      actionCommand<Plan, Invited & { line: string }>({
        action: {
          ...action,
          async apply(at, plan) {
            const made = await action.apply(at, plan);
            return { ...made, line: await lineOf(made.inviter, made.invitation, made.answers) };
          },
        },
        planJson: (plan) => ({ site, node, done: false, ...planJson(plan) }),
        resultJson: ({ invitation: { code, id, expiresMs }, inviter, line, withheld }) => ({
          site,
          node,
          done: true,
          via: inviter.name,
          code: codeWord(code),
          id,
          expiresMs,
          line,
          withheld,
        }),
        printResult({ invitation, line, answers, withheld: keys }) {
          const { t, words } = session;
          const until = words.time(invitation.expiresMs);
          session.line();
          session.paragraph(t('cli.say.replace-line', { site: targetName(target), until }));
          session.line(`\n  ${line}\n`);
          if (answers.isPaused === true) session.paragraph(t('action.replace.paused', { site }));
          if (keys !== undefined) session.paragraph(t('remote.withheld', { keys }));
        },
      });
    const fleet = await fleetOf(session);
    if (node !== undefined)
      return withLine(replaceReplica(wish, node, fleet), ({ via }) => ({ via }));
    return withLine(replaceMachine(wish, fleet), (plan) => {
      const { inviter, registry, settings, missing, edges, older, copies } = plan;
      return {
        via: inviter.name,
        registry,
        settings,
        missing,
        edges,
        older,
        ...copiesJson(copies),
      };
    });
  }),
};

export function copiesJson({ sites, unasked }: CopiesEverywhere) {
  return {
    copies: sites.map(({ site, services }) => ({ site, count: totalOf(services) })),
    unasked,
  };
}

/** These commands work at all sites by themselves. */
function refuseAt({ target }: Session): void {
  if (target !== undefined)
    throw wrongArgument('--at', targetName(target), 'syncer sites remove|replace SITE');
}
