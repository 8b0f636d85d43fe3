// The commands that run at several sites at once, and what each would do at one of them.

import { countsOf, listOf, lossText } from '../../../proto/control/held-facts.ts';
import { SyncerError, wrongArgument } from '../../../proto/errors.ts';
import type { HeldSelection, Manager } from '../../../proto/gen/syncer/control/v1/control.ts';
import { textOption, type CommandSpec, type OptionValues } from '../command.ts';
import { durationFrom, fetchEndTime } from '../duration.ts';
import { unknownSite } from '../empty-list.ts';
import { maxServices } from '../held-review.ts';
import type { Session } from '../session.ts';
import { planGrant, roleOption } from './managers.ts';
import { siteOf } from './targets.ts';
import { earlierManager } from '../../../proto/setup/earlier-manager.ts';

export interface Invocation {
  /** `syncer held approve`. */
  readonly path: string;
  readonly run: NonNullable<CommandSpec['run']>;
  readonly args: readonly string[];
  readonly options: OptionValues;
}

/** Prints like a command, and may return an exit code. */
export type Step = () => ReturnType<Invocation['run']>;

/** Prints what would happen at the session's site. Returns the step that does no more than that, or else an exit code. */
type Plan = (session: Session, invocation: Invocation) => Promise<Step | number>;

/** They change nothing, so they need no plan. */
export const reads: readonly string[] = [
  ...['status', 'doctor', 'version', 'diff', 'why', 'services', 'activity'],
  ...['held review', 'held list', 'calls status', 'managers list', 'config show', 'config check'],
];

export const plans: Readonly<Record<string, Plan>> = {
  'held approve': (session, invocation) => planHeld(session, invocation, 'approve'),
  'held keep': (session, invocation) => planHeld(session, invocation, 'keep'),
  dismiss: planDismissal,
  pause: announce('pause'),
  resume: announce('resume'),
  restart: announce('restart'),

  async retire(session, invocation) {
    const { run, args, options } = invocation;
    if (args[0] === session.target?.site) return nothingToDo(session);
    if (options.undo === true) return announce('reopen')(session, invocation);
    await run(session, args, { ...options, dryRun: true });
    return () => run(session, args, { ...options, yes: true });
  },

  async 'config set'(session, { run, args, options }) {
    const { version } = await (await session.connect()).call('getConfig', {});
    const code = (await run(session, args, { ...options, dryRun: true })) ?? 0;
    return code === 0 ? () => run(session, args, { expect: version, ...options, yes: true }) : code;
  },

  async 'managers allow'(session, { args: [site = ''], options }) {
    if (site === session.target?.site) return nothingToDo(session);
    const role = roleOption(options);
    const client = await session.connect();
    const planned = await planGrant(client, site, options);
    const { key } = planned;
    say(
      session,
      { done: false, manager: planned },
      session.t('cli.fleet.consent', { site, role, key }),
    );
    return async () => {
      const manager = await client.call('allowManager', { site, role, dryRun: false, key });
      say(session, { done: true, manager }, session.t('cli.fleet.allowed', { site }));
    };
  },

  async 'managers revoke'(session, invocation) {
    const [member = ''] = invocation.args;
    const { managers } = await (await session.connect()).call('listManagers', {});
    if (!managers.some(({ site }) => site === member)) {
      const earlier = earlierManager(managers, member);
      if (earlier?.inPool !== true) return nothingToDo(session);
      throw new SyncerError('pool.renamed', { site: member, name: earlier.site });
    }
    return announce(member === (await siteOf(session.at(undefined))) ? 'resign' : 'revoke')(
      session,
      invocation,
    );
  },
};

/** Does `--dry-run` at one site. */
export async function printPlan(session: Session, invocation: Invocation): Promise<number> {
  const step = await plans[invocation.path.replace('syncer ', '')]?.(session, invocation);
  if (!session.json) session.line(session.t('cli.say.move-dry'));
  return typeof step === 'number' ? step : 0;
}

/** What `--json` prints of a plan or of its result. */
interface Facts {
  readonly action?: string;
  readonly subject?: string | undefined;
  readonly services?: readonly string[];
  readonly held?: readonly { readonly cluster: string; readonly count: number }[];
  readonly count?: number;
  readonly manager?: Manager;
  readonly done?: boolean;
}

export function say(session: Session, json: Facts, ...paragraphs: string[]): void {
  if (session.json) session.printJson(json);
  else for (const text of paragraphs) session.paragraph(text);
}

function nothingToDo(session: Session): number {
  say(session, {}, session.t('cli.fleet.nothing'));
  return 0;
}

/** For a command whose effect does not depend on the state of the site. */
function announce(action: string): Plan {
  return async (session, { run, args, options }) => {
    const [subject] = args;
    if (subject !== undefined && subject === session.target?.site) return nothingToDo(session);
    await session.connect();
    const values = { action, subject: subject ?? session.t('cli.fleet.all-others') };
    say(session, { action, subject }, session.t('cli.fleet.would', values));
    return () => run(session, args, { ...options, yes: true });
  };
}

async function planHeld(
  session: Session,
  { args, options }: Invocation,
  action: 'approve' | 'keep',
): Promise<Step | number> {
  const { t } = session;
  const [cluster = '', service, duration] = ['site', 'service', 'for'].map((name) =>
    textOption(options, name),
  );
  // Each site has its own ids.
  if (args.length > 0 || (cluster !== '') === (options.all === true)) {
    throw wrongArgument('[ids...]', args.join(' '), '--site | --all');
  }
  if (cluster === session.target?.site) return nothingToDo(session);
  if ((await unknownSite(session, options)) !== undefined) {
    throw new SyncerError('request.not-found', { kind: 'cluster', name: cluster });
  }
  const forMs = duration === undefined ? undefined : durationFrom('--for', duration);
  const client = await session.connect();
  const review = await client.call('reviewHeld', {
    cluster,
    text: service ?? '',
    offset: 0,
    limit: maxServices,
  });
  const parts = review.sites.flatMap((site) => {
    const rows = review.services.filter(
      (row) => row.cluster === site.cluster && row.name === service,
    );
    const count =
      service === undefined
        ? countsOf(site).waiting
        : rows.map(countsOf).reduce((sum, { waiting, kept }) => sum + waiting + kept, 0);
    const originServiceIds = rows.map((row) => row.originServiceId);
    const group = { cluster: site.cluster, originServiceIds, heldUntilMs: site.lastHeldMs };
    const selection: HeldSelection = { which: { $case: 'group', group } };
    const loss = action === 'approve' && service === undefined ? [lossText(site)] : [];
    return count === 0 ? [] : { origin: site.cluster, count, selection, loss };
  });
  if (parts.length === 0) return nothingToDo(session);
  say(
    session,
    { action, held: parts.map(({ origin, count }) => ({ cluster: origin, count })) },
    ...parts.flatMap(({ origin, count, loss }) => [
      t('cli.fleet.would-decide', { action, origin, count }),
      ...loss.map(session.renderText),
    ]),
  );
  return async () => {
    const untilMs = await fetchEndTime(client, forMs);
    let count = 0;
    for (const { selection } of parts) {
      const decided =
        action === 'keep'
          ? client.call('keep', { selection, untilMs })
          : client.call('approve', selection);
      count += (await decided).count;
    }
    say(session, { count }, t(action === 'keep' ? 'cli.say.kept' : 'cli.say.approved', { count }));
  };
}

async function planDismissal(
  session: Session,
  { path, run, args, options }: Invocation,
): Promise<Step | number> {
  const { t } = session;
  const all = options.all === true;
  if (all === args.length > 0) {
    throw new SyncerError('request.missing-argument', {
      command: path,
      argument: '<services...> | --all',
    });
  }
  const client = await session.connect();
  // Services with nothing up come first.
  const { rows } = await client.call('getServiceMatrix', {
    offset: 0,
    limit: 1_000,
    text: '',
    app: '',
    site: '',
    view: '',
    id: '',
    strict: true,
  });
  const chosen = rows.filter(
    ({ id, app, name, downSinceMs }) =>
      downSinceMs !== undefined &&
      (all || [id, name, `${app}/${name}`].some((one) => args.includes(one))),
  );
  if (chosen.length === 0) return nothingToDo(session);
  const services = chosen.map(({ app, name }) => `${app}/${name}`);
  say(
    session,
    { services },
    t('cli.fleet.would', { action: 'dismiss', subject: listOf(services, t) }),
  );
  return () =>
    run(
      session,
      chosen.map(({ id }) => id),
      {},
    );
}
