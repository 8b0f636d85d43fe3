// `syncer calls`: shows calls through the pool, and edits the rules by which two sites agree on them.

import { exitCodes } from '../../../proto/errors.ts';
import { dryRunOption, repeatedOption, type CommandSpec, type OptionSpec } from '../command.ts';
import { isConfirmed } from '../confirm.ts';
import { printProblems } from '../problem-list.ts';
import { printCondition } from '../status-view.ts';
import { shellWord } from '../../../proto/text/typed-text.ts';
import { having } from '../../../proto/status/conditions.ts';
import { printCalls, printCallsPlan } from './view.ts';
import type { CallsChange, CallsPlan } from '../../../proto/gen/syncer/control/v1/calls.ts';
import type { ConfigProblem } from '../../../proto/gen/syncer/control/v1/control.ts';
import { siteOf } from '../fleet/targets.ts';
import type { Session } from '../session.ts';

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
      const [services, serve] = [repeatedOption(given, 'service'), repeatedOption(given, 'serve')];
      const here = await planAt(session, {
        action,
        site,
        services,
        serve,
        all: given.all === true,
      });
      const there = given.allow === true ? await planConsent(here) : undefined;
      // The consent comes first, so that no copy is out of service meanwhile.
      const ends = [...(there ? [there] : []), here].filter(({ plan }) => plan.changes);
      const isWanted = ends.length > 0 && given.dryRun !== true;
      const isAgreed =
        isWanted && (given.yes === true || (await isConfirmed(session, t('cli.say.move-ask'))));
      const problems = isAgreed ? await applyAll(ends) : [];
      if (json) session.printJson({ ...asJson(here), allowed: there && asJson(there) });
      else if (problems.length > 0) printProblems(session, problems);
      else if (isAgreed) {
        const own = shellWord(await siteOf(session));
        session.paragraph(
          t(there ? 'cli.calls.both-done' : 'cli.calls.done', { action, site, own }),
        );
      } else if (isWanted) session.paragraph(t('cli.say.move-needs-yes'));
      return problems.length === 0 ? exitCodes.ok : exitCodes.config;
    },
  };
}

/** A change at one of the two sites. */
interface End {
  readonly session: Session;
  readonly change: CallsChange;
  readonly plan: CallsPlan;
  /** Set once it was sent. */
  problems?: ConfigProblem[];
}

async function planAt(session: Session, change: CallsChange): Promise<End> {
  const plan = await (await session.connect()).call('planCalls', change);
  if (!session.json) printCallsPlan(session, change, plan);
  return { session, change, plan };
}

/** Plans the answer of the other site to a request. The requesting site cannot add to the services that a person has named. */
async function planConsent({ session, change: { site, services }, plan }: End): Promise<End> {
  const isManager = site === (await siteOf(session.at(undefined)));
  if (!session.json) session.line(`\n${session.t('cli.calls.there', { site })}`);
  return planAt(session.at(isManager ? undefined : { site }), {
    action: 'allow',
    site: await siteOf(session),
    services: services.length > 0 ? services : [...new Set(plan.services.map(({ name }) => name))],
    serve: [],
  });
}

/** Stops at the first change that has problems, and returns them. */
async function applyAll(ends: readonly End[]): Promise<readonly ConfigProblem[]> {
  for (const end of ends) {
    const request = { change: end.change, expectedVersion: end.plan.version };
    end.problems = (await (await end.session.connect()).call('changeCalls', request)).problems;
    if (end.problems.length > 0) return end.problems;
  }
  return [];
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
