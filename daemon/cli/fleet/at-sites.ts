// Runs a command at the sites that `--at` names. Several sites get one plan, one question, and a result for each.

import type { Target } from '../../../proto/control/transport.ts';
import { asSyncerError, describeError, exitCodes, SyncerError } from '../../../proto/errors.ts';
import { harmless } from '../../../proto/text/harmless.ts';
import { repeatedOption } from '../command.ts';
import { isConfirmed } from '../confirm.ts';
import type { Session } from '../session.ts';
import { plans, printPlan, reads, type Invocation, type Step } from './plans.ts';
import { fetchManagedSites, parseTargets, targetName } from './targets.ts';

/** What a step has printed at one site, and how it has ended. */
interface Outcome {
  readonly site: string;
  readonly exitCode: number;
  readonly output: string;
  readonly error?: SyncerError | undefined;
}

interface Site {
  readonly session: Session;
  attempt(step: Step): Promise<Outcome>;
}

const indent = '  ';

/** Returns the exit code. */
export async function runAtSites(
  session: Session,
  invocation: Invocation,
  isPlanOnly: boolean,
): Promise<number> {
  const { path, run, args, options } = invocation;
  const named = options.at === undefined ? [] : parseTargets(repeatedOption(options, 'at'));
  if (named !== 'all' && named.length <= 1) {
    const one = named.length === 0 ? session : session.at(named[0]);
    return (
      (await (isPlanOnly ? printPlan(one, invocation) : run(one, args, options))) ?? exitCodes.ok
    );
  }
  const command = path.replace('syncer ', '');
  const plan = plans[command];
  if ((plan === undefined && !reads.includes(command)) || options.watch === true) {
    throw new SyncerError('manage.one-site', {
      command: options.watch === true ? `${path} --watch` : path,
    });
  }
  const targets =
    named === 'all'
      ? (await fetchManagedSites(session)).map(({ name }) => ({ site: name }))
      : named;
  if (targets.length === 0) throw new SyncerError('manage.no-sites');
  const sites = targets.map((target) => openSite(session, target));
  if (plan !== undefined) return decide(session, sites, (at) => plan(at, invocation), invocation);

  const outcomes = await Promise.all(
    sites.map((site) => site.attempt(() => run(site.session, args, options))),
  );
  if (session.json)
    session.printJson({ sites: outcomes.map((one) => asJson(session, one, 'result')) });
  for (const outcome of outcomes) print(session, outcome);
  return commonExitCode(outcomes);
}

async function decide(
  session: Session,
  sites: readonly Site[],
  plan: (at: Session) => Promise<Step | number>,
  { options }: Invocation,
): Promise<number> {
  const { t, json, io } = session;
  const steps = new Map<Site, Step>();
  const rows = await Promise.all(
    sites.map(async (site): Promise<{ site: Site; planned: Outcome; result?: Outcome }> => ({
      site,
      planned: await site.attempt(async () => {
        const step = await plan(site.session);
        if (typeof step === 'number') return step;
        steps.set(site, step);
        return exitCodes.ok;
      }),
    })),
  );
  for (const { planned } of rows) print(session, planned);
  const isWanted = options.dryRun !== true && steps.size > 0;
  const question = t('cli.fleet.ask', { count: steps.size });
  const isAgreed = isWanted && (options.yes === true || (await isConfirmed(session, question)));
  // One after the other, because a site may be the way to the next.
  for (const row of isAgreed ? rows : []) {
    const step = steps.get(row.site);
    if (step === undefined || io.interrupt.aborted) continue;
    row.result = await row.site.attempt(step);
    print(session, row.result, row.result.exitCode === exitCodes.ok ? '✓ ' : '✗ ');
  }

  const left = rows.filter(
    ({ site, planned, result }) => (steps.has(site) ? result : planned)?.exitCode !== exitCodes.ok,
  );
  if (json) {
    session.printJson({
      done: left.length === 0,
      sites: rows.map((row) => ({
        ...asJson(session, row.planned, 'plan'),
        ...(row.result && asJson(session, row.result, 'result')),
        done: !left.includes(row),
      })),
    });
  } else if (isAgreed) {
    const names = left.map(({ planned }) => planned.site).join(', ');
    session.paragraph(t('cli.fleet.summary', { total: rows.length, left: left.length, names }));
  } else if (isWanted) session.line(t('cli.say.move-needs-yes'));
  const exitCode = commonExitCode(rows.map(({ planned, result }) => result ?? planned));
  return exitCode === exitCodes.ok && isWanted && left.length > 0 ? exitCodes.failure : exitCode;
}

function openSite(parent: Session, target: Target): Site {
  const { io, json } = parent;
  const site = targetName(target);
  let output = '';
  const out = (text: string): void => void (output += text);
  const columns = io.columns - indent.length;
  return {
    session: parent.at(target, { out, error: json ? io.error : out, isTerminal: false, columns }),
    async attempt(step) {
      output = '';
      try {
        const exitCode = (await step()) ?? exitCodes.ok;
        return { site, exitCode, output };
      } catch (thrown) {
        const error = asSyncerError(thrown);
        return { site, exitCode: error.exitCode, output, error };
      }
    },
  };
}

function print(session: Session, { site, output, error }: Outcome, mark = ''): void {
  if (session.json) return;
  session.line(session.style.paint(mark + harmless(site), 'strong'));
  // Indented, so that no site's text can pass for the heading of another.
  if (output !== '') session.line(output.trimEnd().replaceAll(/^(?=.)/gm, indent));
  if (error !== undefined) {
    for (const text of Object.values(describeError(error, session.t)))
      session.paragraph(text, indent);
  }
  session.line();
}

function asJson(
  { t }: Session,
  { site, exitCode, output, error }: Outcome,
  key: 'plan' | 'result',
) {
  return {
    site,
    exitCode,
    [key]: output === '' ? undefined : (JSON.parse(output) as unknown),
    error: error && { code: error.code, ...describeError(error, t) },
  };
}

/** Returns the code with which all failures have ended, or the general one if they differ. */
function commonExitCode(outcomes: readonly Outcome[]): number {
  const codes = outcomes.map(({ exitCode }) => exitCode).filter((code) => code !== exitCodes.ok);
  return new Set(codes).size > 1 ? exitCodes.failure : (codes[0] ?? exitCodes.ok);
}
