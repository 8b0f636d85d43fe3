// `syncer calls`: shows calls through the pool, and edits the rules by which two sites agree on them.

import { exitCodes } from '../../../proto/errors.ts';
import { dryRunOption, repeatedOption, type CommandSpec, type OptionSpec } from '../command.ts';
import { isConfirmed } from '../confirm.ts';
import { printProblems } from '../problem-list.ts';
import { printCondition } from '../status-view.ts';
import { shellWord } from '../../../proto/text/typed-text.ts';
import { having } from '../../../proto/status/conditions.ts';
import { printCalls, printCallsPlan } from './view.ts';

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
    options: [...options, { flags: '--yes', about: 'cli.option.yes' }, dryRunOption],
    exits: ['notFound', 'config'],
    async run(session, [site = ''], given) {
      const { t, json } = session;
      const client = await session.connect();
      const [services, serve] = [repeatedOption(given, 'service'), repeatedOption(given, 'serve')];
      const change = { action, site, services, serve };
      const plan = await client.call('planCalls', change);
      if (!json) printCallsPlan(session, change, plan);
      const isWanted = plan.changes && given.dryRun !== true;
      if (
        !isWanted ||
        !(given.yes === true || (await isConfirmed(session, t('cli.say.move-ask'))))
      ) {
        if (json) session.printJson({ done: !plan.changes, ...plan });
        else if (isWanted) session.paragraph(t('cli.say.move-needs-yes'));
        return exitCodes.ok;
      }
      const { problems } = await client.call('changeCalls', {
        change,
        expectedVersion: plan.version,
      });
      const done = problems.length === 0;
      if (json) session.printJson({ done, ...plan, problems });
      else if (done) {
        const own = shellWord((await client.call('getState', {})).identity?.cluster ?? '');
        session.paragraph(t('cli.calls.done', { action, site, own }));
      } else printProblems(session, problems);
      return done ? exitCodes.ok : exitCodes.config;
    },
  };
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
    changeCommand('request', ['lab-2', 'lab-2 --service orders --yes'], [service]),
    changeCommand('cancel', ['lab-2']),
    changeCommand(
      'allow',
      ['beijing', 'beijing --service orders --serve 192.168.1.0/24:8000-8999'],
      [
        service,
        { flags: '--serve <network:ports>', about: 'cli.option.calls-serve', repeats: true },
      ],
    ),
    changeCommand('revoke', ['beijing --dry-run', 'beijing --yes']),
  ],
};
