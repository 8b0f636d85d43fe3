// `syncer calls`: shows calls through the pool, and edits the rules by which two sites agree on them.

import { changeCalls, type End } from '../../../proto/actions/calls.ts';
import { exitCodes } from '../../../proto/errors.ts';
import { actionCommand } from '../actions/action-command.ts';
import { atOneSite } from '../actions/run-action.ts';
import {
  dryRunOption,
  repeatedOption,
  yesOption,
  type CommandSpec,
  type OptionSpec,
} from '../command.ts';
import { printCondition } from '../status-view.ts';
import { having } from '../../../proto/status/conditions.ts';
import { printCalls, printCallsPlan } from './view.ts';
import { loadDaemonOf, siteOf } from '../fleet/targets.ts';

const statusCommand: CommandSpec = {
  name: 'status',
  about: 'cli.about.calls-status',
  examples: ['syncer calls', 'syncer calls --json | jq .sites'],
  list: true,
  async run(session) {
    const client = await session.connect();
    const { peers, summary, nowMs } = await client.call('getState', { strict: true });
    const calls = peers?.calls ?? { sites: [], address: '', openHere: 0, missingReplicas: [] };
    const conditions = summary?.conditions.filter(having('area', 'calls')) ?? [];
    if (session.json) {
      session.printJson({ ...calls, conditions });
      return;
    }
    if (calls.sites.length === 0) session.paragraph(session.t('cli.calls.none'));
    else printCalls(session, calls);
    if (conditions.length > 0) session.line();
    for (const condition of conditions) printCondition(session, condition, nowMs);
  },
};

function changeCommand(
  action: 'request' | 'cancel' | 'allow' | 'revoke',
  examples: readonly string[],
  options: readonly OptionSpec[] = [],
): CommandSpec {
  return {
    name: action,
    arguments: '<site>',
    about: `cli.about.calls-${action}`,
    examples: examples.map((words) => `syncer calls ${action} ${words}`),
    options: [...options, yesOption, dryRunOption],
    exits: ['notFound', 'config'],
    ...atOneSite(async (session, [site = ''], given) => {
      const [services, serve] = [repeatedOption(given, 'service'), repeatedOption(given, 'serve')];
      const change = { action, site, services, serve, all: given.all === true };
      const isManager = given.allow === true && site === (await siteOf(session.at(undefined)));
      const called = session.at(isManager ? undefined : { site });
      const consent = given.allow === true ? { daemon: (await loadDaemonOf())(called) } : undefined;
      const bothJson = ({ here, there }: { here: End; there?: End | undefined }) => ({
        ...asJson(here),
        allowed: there && asJson(there),
      });
      return actionCommand({
        action: changeCalls(change, await siteOf(session), consent),
        planJson: bothJson,
        resultJson: bothJson,
        printPlan({ here, there }) {
          printCallsPlan(session, here.change, here.plan);
          if (there === undefined) return;
          session.line(`\n${session.t('cli.calls.there', { site })}`);
          printCallsPlan(session, there.change, there.plan);
        },
        failure: () => exitCodes.config,
      });
    }),
  };
}

function asJson({ plan, problems }: End) {
  return { done: !plan.changes || problems?.length === 0, ...plan, problems };
}

const service: OptionSpec = {
  flags: '--service <name>',
  about: 'cli.option.calls-service',
  repeats: true,
};

export const callsCommand: CommandSpec = {
  name: 'calls',
  about: 'cli.about.calls',
  examples: [],
  defaultSubcommand: 'status',
  subcommands: [
    statusCommand,
    changeCommand(
      'request',
      ['lab-2', 'lab-2 --service orders --yes', 'lab-2 --at hub --allow'],
      [service, { flags: '--allow', about: 'cli.option.calls-allow' }],
    ),
    changeCommand('cancel', ['lab-2']),
    changeCommand(
      'allow',
      ['beijing', 'beijing --service orders', 'beijing --all --serve 192.168.1.0/24:8000-8999'],
      [
        service,
        { flags: '--all', about: 'cli.option.calls-all' },
        { flags: '--serve <network:ports>', about: 'cli.option.calls-serve', repeats: true },
      ],
    ),
    changeCommand('revoke', ['beijing --dry-run', 'beijing --yes']),
  ],
};
