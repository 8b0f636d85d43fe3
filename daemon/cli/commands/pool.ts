// `syncer join`, `rename`, `expel` and `secure`: who belongs to the pool (docs/concepts/security.md).

import { setTimeout } from 'node:timers/promises';
import type { ControlClient } from '../../../proto/control/client.ts';
import type { RuleLoss, State } from '../../../proto/gen/syncer/control/v1/control.ts';
import { exitCodes, SyncerError } from '../../../proto/errors.ts';
import { shellWord } from '../../../proto/text/typed-text.ts';
import { formatDuration } from '../../../proto/status/health.ts';
import { mayExpel } from '../../../proto/status/limited.ts';
import { withShellProxy } from '../../mesh/trust/find-inviter.ts';
import { probeInvitation } from '../../mesh/trust/invitation-probe.ts';
import { serviceTitle } from '../../model/service.ts';
import { afterRestart } from '../after-restart.ts';
import { dryRunOption, type CommandSpec } from '../command.ts';
import { canAsk, isConfirmed } from '../confirm.ts';
import { printLosses } from '../losses.ts';
import { readGiven } from '../read-file.ts';
import type { Session } from '../session.ts';
import { joinedAsReplica } from '../cluster/guide.ts';
import { connectedNames, isWorkstation } from '../../../proto/status/workstation.ts';
import { printCondition } from '../status-view.ts';
import { codeIn } from '../../../proto/text/invite-code.ts';

/** How long the command waits for the new site to be connected. */
const connectedWithinMs = 30_000;
const pollIntervalMs = 250;
/** The most that a page of services can have. */
const maxServices = 1000;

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
    const connected = state === undefined ? [] : connectedNames(state);
    const older = state?.summary?.conditions.find(({ code }) => code === 'workstation-older-sites');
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
  else if (validMs === undefined) session.paragraph(t('cli.say.join-preview-unnamed', facts));
  else {
    const valid = formatDuration(Number(validMs), t);
    session.paragraph(t('cli.say.join-preview', { ...facts, valid }));
  }
  return exitCodes.ok;
}

async function stateOnceConnected({ io }: Session, client: ControlClient): Promise<State> {
  const untilMs = io.clock.monotonicMs() + connectedWithinMs;
  for (;;) {
    const state = await client.call('getState', {});
    const isOver = io.clock.monotonicMs() > untilMs || io.interrupt.aborted;
    if (connectedNames(state).length > 0 || isOver) return state;
    await setTimeout(pollIntervalMs, undefined, { signal: io.interrupt }).catch(() => undefined);
  }
}

export const renameCommand: CommandSpec = {
  name: 'rename',
  oneDaemon: true,
  arguments: '<name>',
  about: 'cli.about.rename',
  examples: ['syncer rename shanghai --dry-run', 'syncer rename shanghai'],
  options: [{ flags: '--yes', about: 'cli.option.yes' }, dryRunOption],
  exits: ['config'],
  async run(session, [name = ''], options) {
    const { t } = session;
    const client = await session.connect();
    const { from, to } = await client.call('renameSite', { name, dryRun: true });
    if (!session.json) session.paragraph(t('cli.say.rename-effect'));
    if (options.dryRun === true) {
      if (session.json) session.printJson({ from, to, renamed: false });
      else session.line(t('cli.say.rename-dry', { from, to }));
      return exitCodes.ok;
    }
    const asks = canAsk(session) && options.yes !== true;
    if (asks && !(await isConfirmed(session, t('cli.say.rename-ask', { from, to }))))
      return exitCodes.ok;
    await client.call('renameSite', { name, dryRun: false });
    const restarted = await afterRestart(session, client);
    restarted?.close();
    if (session.json) session.printJson({ from, to, renamed: true });
    else if (restarted === undefined) session.paragraph(t('cli.say.accept-not-back'));
    else session.paragraph(t('cli.say.renamed', { from, to }));
    return restarted === undefined ? exitCodes.unavailable : exitCodes.ok;
  },
};

export const expelCommand: CommandSpec = {
  name: 'expel',
  arguments: '<site>',
  about: 'cli.about.expel',
  examples: ['syncer expel shanghai', 'syncer expel shanghai --remove-copies --dry-run'],
  options: [
    { flags: '--remove-copies', about: 'cli.option.remove-copies' },
    { flags: '--yes', about: 'cli.option.yes' },
    dryRunOption,
  ],
  exits: ['notFound', 'permission'],
  async run(session, [site = ''], options) {
    const { t } = session;
    const client = await session.connect();
    const removeCopies = options.removeCopies === true;
    if (options.dryRun === true) return previewExpulsion(session, site, removeCopies);
    if (canAsk(session) && options.yes !== true) {
      if (removeCopies) printLosses(session, await countCopies(client, site));
      if (!(await isConfirmed(session, t('cli.say.expel-ask', { site })))) return;
    }
    const outcome = await client.call('expel', { site, removeCopies });
    if (session.json) {
      session.printJson({ site, ...outcome });
      return;
    }
    const { told, present, invited } = outcome;
    session.paragraph(t('cli.say.expelled', { site, told, present }));
    if (invited.length > 0) {
      session.paragraph(t('cli.say.expelled-invited', { site, invited: invited.join(', ') }));
    }
    session.paragraph(t('cli.say.expelled-rules', { site: shellWord(site) }));
    if (!removeCopies) {
      session.paragraph(t('cli.say.expelled-copies', { site: shellWord(site) }));
    }
  },
};

/** Only reads the state: a daemon of 0.2.0 would ignore a new field of the request `expel`, and expel the site. */
async function previewExpulsion(session: Session, site: string, removes: boolean): Promise<void> {
  const client = await session.connect();
  const { pool, identity } = await client.call('getState', {});
  if (pool?.standing !== 'closed') throw new SyncerError('pool.not-closed');
  if (site === identity?.cluster) throw new SyncerError('pool.expel-itself', { site });
  if (![...pool.sites, ...(pool.workstations?.names ?? [])].includes(site)) {
    throw new SyncerError('request.not-found', { kind: 'cluster', name: site });
  }
  if (!mayExpel({ pool, identity }, site))
    throw new SyncerError('pool.limited', { site: identity?.cluster ?? '' });
  const losses = removes ? await countCopies(client, site) : [];
  if (session.json) {
    session.printJson({ site, dryRun: true, losses });
    return;
  }
  if (losses.length > 0) printLosses(session, losses);
  session.paragraph(session.t('cli.say.expel-dry', { site, removes: String(removes) }));
}

/** Returns how many copies of a site each service has, most first. */
async function countCopies(client: ControlClient, site: string): Promise<readonly RuleLoss[]> {
  const page = { offset: 0, limit: maxServices, sortBy: 'foreign', descending: true };
  const { rows } = await client.call('listServices', { page, text: '', cluster: site });
  return rows.map(({ key, foreignInstances }) => ({
    service: key === undefined ? '' : serviceTitle(key),
    cluster: site,
    count: foreignInstances[site] ?? 0,
  }));
}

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
