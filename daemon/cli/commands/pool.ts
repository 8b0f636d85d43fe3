// `syncer join`, `rename`, `expel` and `secure`: who belongs to the pool (docs/concepts/security.md).

import { expel } from '../../../proto/actions/expel.ts';
import type { Copies } from '../../../proto/actions/fleet.ts';
import { rename } from '../../../proto/actions/rename.ts';
import { waitForDaemon } from '../../../proto/actions/wait.ts';
import type { ControlClient } from '../../../proto/control/client.ts';
import type { State } from '../../../proto/gen/syncer/control/v1/control.ts';
import { exitCodes } from '../../../proto/errors.ts';
import { hasOtherSyncer } from '../../../proto/setup/checklist.ts';
import { shellWord } from '../../../proto/text/typed-text.ts';
import { formatDuration } from '../../../proto/status/health.ts';
import { withShellProxy } from '../../mesh/trust/find-inviter.ts';
import { probeInvitation } from '../../mesh/trust/invitation-probe.ts';
import { serviceTitle } from '../../model/service.ts';
import { afterRestart } from '../after-restart.ts';
import { actionCommand } from '../actions/action-command.ts';
import { atOneSite } from '../actions/run-action.ts';
import { dryRunOption, yesOption, type CommandSpec } from '../command.ts';
import { copiesJson } from '../fleet/machines.ts';
import { fleetOf } from '../fleet/targets.ts';
import { readGiven } from '../read-file.ts';
import type { Session } from '../session.ts';
import { joinedAsReplica } from '../cluster/guide.ts';
import { connectedNames, isWorkstation } from '../../../proto/status/workstation.ts';
import { printCondition } from '../status-view.ts';
import { codeIn } from '../../../proto/text/invite-code.ts';

/** How long the command waits for the new site to be connected. */
const connectedWithinMs = 30_000;

export const joinCommand: CommandSpec = {
  name: 'join',
  oneDaemon: true,
  arguments: '<code...>',
  about: 'cli.about.join',
  examples: ['syncer join 4G51A-0A00A-7ZQY1-…', 'syncer join --dry-run @invitation.txt'],
  options: [
    { flags: '--dry-run', about: 'cli.option.join-dry-run' },
    { flags: '--leave-pool', about: 'cli.option.join-leave-pool' },
  ],
  exits: ['permission', 'config'],
  async run(session, parts, { dryRun, leavePool }) {
    const { t } = session;
    const typed = parts.join(' ');
    // Other users of the machine can read a command line.
    const code = codeIn(typed.startsWith('@') ? readGiven(typed.slice(1)) : typed);
    if (dryRun === true) return preview(session, code);
    const client = await session.connect();
    const joinsAsWorkstation = isWorkstation(await client.call('getState', {}));
    const { site, sites, replica, newAddress } = await client
      .call('joinPool', { code, leavePool: leavePool === true })
      .catch((error: unknown) => {
        throw withShellProxy(error, session.io.environment);
      });
    if (replica === true) return joinedAsReplica(session, client, { site, sites });
    const done =
      newAddress === undefined
        ? t(joinsAsWorkstation ? 'cli.say.joined-workstation' : 'cli.say.joined', {
            site,
            sites: sites.join(', '),
          })
        : t('cli.say.join-new-address', { site, address: newAddress });
    if (!session.json) session.line(done);
    const back = newAddress === undefined ? await afterRestart(session, client) : client;
    const state = back && (await stateOnceConnected(session, back));
    const connected = state === undefined ? [] : reachedNames(state);
    const older = state?.summary?.conditions.find(({ code }) => code === 'peer-too-old');
    back?.close();
    const isConnected = connected.length > 0;
    if (session.json)
      session.printJson({
        site,
        sites,
        connected,
        newAddress,
        warning: older?.text && session.renderText(older.text),
      });
    else if (isConnected)
      session.line(t('cli.say.join-connected', { sites: connected.join(', ') }));
    else session.paragraph(t('cli.say.join-waits'));
    if (joinsAsWorkstation && state !== undefined && !session.json) {
      if (older !== undefined) printCondition(session, older, state.nowMs);
      session.line(t('cli.say.join-grant', { name: shellWord(state.identity?.cluster ?? '') }));
    }
    return isConnected ? exitCodes.ok : exitCodes.unavailable;
  },
};

async function preview(session: Session, code: string): Promise<number> {
  const { t } = session;
  const result = await probeInvitation(code);
  const { validMs, ...facts } = result.detail;
  if (session.json) session.printJson(result);
  else {
    const valid = formatDuration(Number(validMs), t);
    session.paragraph(t('cli.say.join-preview', { ...facts, valid }));
  }
  return exitCodes.ok;
}

/** In a pool of one site, a replica has nobody to reach but the other replicas. */
function reachedNames(state: State): readonly string[] {
  const sites = state.pool?.sites ?? [];
  return sites.length === 1 && hasOtherSyncer(state) ? sites : connectedNames(state);
}

async function stateOnceConnected({ io }: Session, client: ControlClient): Promise<State> {
  const ifConnected = async () => {
    const state = await client.call('getState', {});
    return reachedNames(state).length > 0 ? state : undefined;
  };
  return (await waitForDaemon(io, ifConnected, connectedWithinMs)) ?? client.call('getState', {});
}

export const renameCommand: CommandSpec = {
  name: 'rename',
  oneDaemon: true,
  arguments: '<name>',
  about: 'cli.about.rename',
  examples: ['syncer rename shanghai --dry-run', 'syncer rename shanghai'],
  options: [yesOption, dryRunOption],
  exits: ['config'],
  ...atOneSite((_session, [name = '']) =>
    actionCommand({
      action: rename(name),
      planJson: ({ from, to }) => ({ from, to, renamed: false }),
      resultJson: (_result, { from, to }) => ({ from, to, renamed: true }),
      failure: () => exitCodes.unavailable,
    }),
  ),
};

export const expelCommand: CommandSpec = {
  name: 'expel',
  arguments: '<site>',
  about: 'cli.about.expel',
  examples: ['syncer expel shanghai', 'syncer expel shanghai --keep-copies --dry-run'],
  options: [{ flags: '--keep-copies', about: 'cli.option.keep-copies' }, yesOption, dryRunOption],
  retiredFlags: ['--remove-copies'],
  exits: ['notFound', 'permission'],
  ...atOneSite(async (session, [site = ''], options) => {
    const removeCopies = options.keepCopies !== true;
    const lossesOf = (services: Copies = []) =>
      (removeCopies ? services : []).map(({ key, copies: count }) => ({
        service: key === undefined ? '' : serviceTitle(key),
        cluster: site,
        count,
      }));
    return actionCommand({
      action: expel(site, removeCopies, await fleetOf(session)),
      planJson: (plan, dryRun) => ({
        site,
        ...(dryRun ? { dryRun } : { done: false }),
        losses: lossesOf(plan.sites.find((one) => one.site === plan.own)?.services),
        ...copiesJson(plan),
      }),
      resultJson: (outcome) => ({ site, ...outcome }),
      question: { text: session.t('cli.say.expel-ask', { site }) },
    });
  }),
};

export const secureCommand: CommandSpec = {
  name: 'secure',
  about: 'cli.about.secure',
  examples: ['syncer secure', 'syncer secure --finish'],
  options: [{ flags: '--finish', about: 'cli.option.secure-finish' }],
  async run(session, _args, options) {
    const { t } = session;
    const client = await session.connect();
    const outcome = await client.call('secure', { finish: options.finish === true });
    if (outcome.restarts) (await afterRestart(session, client))?.close();
    const { pool, invitations } = outcome;
    if (session.json) {
      session.printJson({ pool, invitations });
      return;
    }
    if (pool?.standing === 'closed') {
      session.paragraph(t('cli.say.secured'));
      return;
    }
    session.paragraph(t('cli.say.securing', { count: invitations.length }));
    for (const { site, node, code } of invitations) {
      session.line();
      session.paragraph(`${site} (${node})`);
      session.line(`  syncer join ${code}`);
    }
    const invited = new Set(invitations.map(({ node }) => node));
    const others = (pool?.waiting ?? []).filter((name) => !invited.has(name));
    session.line();
    if (others.length > 0) {
      session.paragraph(t('cli.say.securing-others', { names: others.join(', ') }));
    }
  },
};
