// `syncer replicas invite`, `switch` and `cancel`: from one syncer to three (docs/guides/high-availability.md).

import { setTimeout } from 'node:timers/promises';
import { waitForDaemon } from '../../../proto/actions/wait.ts';
import type { ControlClient } from '../../../proto/control/client.ts';
import { exitCodes, SyncerError } from '../../../proto/errors.ts';
import type { ReplicaSetup } from '../../../proto/gen/syncer/control/v1/replicas.ts';
import {
  checkText,
  checkTitle,
  failureText,
  machineRole,
} from '../../../proto/status/replica-checks.ts';
import { wordsOf } from '../../../proto/text/typed-text.ts';
import { persist } from '../../../proto/program/send.ts';
import { invitationsOf } from '../../../proto/setup/setup-line.ts';
import { siteFor } from '../actions/run-action.ts';
import { afterRestart } from '../after-restart.ts';
import { textOption, type CommandSpec } from '../command.ts';
import { durationFrom } from '../duration.ts';
import { lineMaker, lineOptions, wantsLine } from '../fleet/machine-line.ts';
import type { Session } from '../session.ts';
import { markOf } from '../style.ts';

const retryIntervalMs = 2_000;
const passingErrors: readonly string[] = ['replicas.not-ready', 'replicas.hand-over-failed'];
/** Longer than the daemon takes to give up a switch and to restart. */
const switchTimeoutMs = 180_000;
const arrivalTimeoutMs = 90_000;

export const inviteReplicasCommand: CommandSpec = {
  name: 'invite',
  about: 'cli.about.cluster-invite',
  examples: [
    'syncer replicas invite',
    'syncer replicas invite --for 2h --addr 10.0.0.11:30191',
    'syncer replicas invite --at hub --program NEW.run --upgrade-key PUBLIC_KEY',
  ],
  options: [
    { flags: '--for <duration>', about: 'cli.option.invite-for' },
    { flags: '--addr <host:port>', about: 'cli.option.invite-addr' },
    ...lineOptions,
  ],
  exits: ['failure', 'config'],
  async run(session, _args, options) {
    const { t, words } = session;
    const validity = textOption(options, 'for');
    const lineOf = wantsLine(options) ? await lineMaker(session, options) : undefined;
    const client = await session.connect();
    const { restarts, ...invitations } = await client.call('inviteReplicas', {
      forMs: validity === undefined ? undefined : durationFrom('--for', validity),
      addresses: [...wordsOf(textOption(options, 'addr') ?? '')],
    });
    if (restarts) (await afterRestart(session, client))?.close();
    const lines: string[] = [];
    if (lineOf !== undefined) {
      const site = await persist(session.io, () => siteFor(session, []));
      for (const one of invitationsOf({ ...invitations, restarts }))
        lines.push(await lineOf(site, one, {}));
    }
    if (session.json) {
      session.printJson({ ...invitations, ...(lineOf && { lines }) });
      return;
    }
    const until = words.time(invitations.expiresMs);
    session.paragraph(t('cli.say.cluster-invited', { until, hasLines: lineOf !== undefined }));
    session.line();
    for (const [at, code] of invitations.codes.entries())
      session.line(`  ${lines[at] ?? `syncer join ${code}`}`);
    session.line();
    session.paragraph(t('cli.say.cluster-invited-next'));
    const { withheld: keys } = invitations;
    if (keys !== undefined) session.paragraph(t('remote.withheld', { keys }));
  },
};

export const switchCommand: CommandSpec = {
  name: 'switch',
  about: 'cli.about.cluster-switch',
  examples: ['syncer replicas switch', 'syncer replicas switch --wait 10m'],
  options: [{ flags: '--wait <duration>', about: 'cli.option.cluster-wait' }],
  exits: ['failure', 'unavailable'],
  async run(session, _args, options) {
    const { t } = session;
    const wait = textOption(options, 'wait');
    const waitMs = wait === undefined ? 0 : durationFrom('--wait', wait);
    const client = await session.connect();
    await beginSwitch(session, client, waitMs);
    if (!session.json) session.line(t('ui.replicas.switched'));
    const outcome = await pollDaemon(session, client, switchTimeoutMs, async (now) => {
      const { phase, failure } = await now.call('getReplicaSetup', {});
      if (phase === 'switching') return undefined;
      const { cluster, leader = '' } = await now.call('getCluster', {});
      if (phase === 'replica' && leader === '') return undefined;
      return { switched: phase === 'replica', cluster, leader, failure };
    });
    if (session.json) session.printJson(outcome ?? {});
    else if (outcome?.failure !== undefined) session.paragraph(failureText(outcome.failure, t));
    else if (outcome?.switched === true) {
      const { cluster, leader } = outcome;
      session.paragraph(t('cli.say.cluster-switched', { cluster, leader }));
    } else session.paragraph(t('cli.say.cluster-switch-unknown'));
    if (outcome === undefined) return exitCodes.unavailable;
    return outcome.switched ? exitCodes.ok : exitCodes.failure;
  },
};

/** Asks for the switch until the daemon agrees. Rejects with its last refusal. */
async function beginSwitch({ io }: Session, client: ControlClient, waitMs: number): Promise<void> {
  const untilMs = io.clock.monotonicMs() + waitMs;
  for (;;) {
    try {
      await client.call('switchToCluster', {});
      return;
    } catch (error) {
      const mayPass = error instanceof SyncerError && passingErrors.includes(error.code);
      if (!mayPass || io.clock.monotonicMs() >= untilMs) throw error;
      await setTimeout(retryIntervalMs, undefined, { signal: io.interrupt }).catch(() => undefined);
      if (io.interrupt.aborted) throw error;
    }
  }
}

export const cancelCommand: CommandSpec = {
  name: 'cancel',
  about: 'cli.about.cluster-cancel',
  examples: ['syncer replicas cancel'],
  exits: ['failure'],
  async run(session) {
    const { t } = session;
    const client = await session.connect();
    const { mode } = await client.call('getCluster', {});
    const { restarts, dismissed, unreached } = await client.call('cancelReplicas', {});
    if (restarts) (await afterRestart(session, client))?.close();
    if (session.json) session.printJson({ dismissed, unreached });
    else {
      const isSingle = mode === 'single' || restarts;
      session.paragraph(t(isSingle ? 'ui.replicas.cancelled' : 'ui.replicas.withdrawn'));
      const nodes = unreached.join(', ');
      if (nodes !== '') session.paragraph(t('ui.replicas.unreached', { nodes }));
    }
    return unreached.length === 0 ? exitCodes.ok : exitCodes.failure;
  },
};

/** Ends `syncer join` on a new machine: waits until it sees another syncer of its site. Returns the exit code. */
export async function joinedAsReplica(
  session: Session,
  client: ControlClient,
  joined: { readonly site: string; readonly sites: readonly string[] },
): Promise<number> {
  const { t } = session;
  if (!session.json) session.paragraph(t('cli.say.joined-replica', { site: joined.site }));
  const hasArrived = await pollDaemon(session, client, arrivalTimeoutMs, async (now) => {
    const { replicas } = await now.call('getCluster', {});
    return replicas.some(({ self, status }) => !self && status === 'alive') ? true : undefined;
  });
  if (session.json) session.printJson({ ...joined, replica: true, arrived: hasArrived === true });
  else session.paragraph(t(hasArrived ? 'cli.say.joined-replica-next' : 'cli.say.join-waits'));
  return hasArrived ? exitCodes.ok : exitCodes.unavailable;
}

export function printSetup(session: Session, setup: ReplicaSetup): void {
  const { t } = session;
  const { phase, machines, checks, failure, openInvitations } = setup;
  if (failure !== undefined) session.paragraph(failureText(failure, t));
  if (machines.length > 0) {
    session.table(machines, [
      { title: t('cli.column.replica'), cell: ({ node }) => node },
      { title: t('cli.column.address'), cell: ({ address }) => address || '–' },
      { title: t('cli.column.state'), cell: (one) => t(`ui.replicas.role.${machineRole(one)}`) },
      { title: t('cli.column.version'), cell: ({ version }) => version || '–' },
    ]);
  }
  for (const check of checks) {
    const text = `${checkTitle(check, t)}: ${checkText(check, t)}`;
    const { mark, tone } = markOf(check.state === 'waiting' ? 'pending' : check.state);
    session.paragraph(text, '  ', `${session.style.paint(mark, tone)} `);
  }
  session.paragraph(t('cli.say.cluster-next', { phase, open: openInvitations.length }));
}

/** Asks until there is an answer or the time is over, each time on a new connection, since the daemon may restart. */
function pollDaemon<Answer>(
  { io }: Session,
  client: ControlClient,
  withinMs: number,
  ask: (client: ControlClient) => Promise<Answer | undefined>,
): Promise<Answer | undefined> {
  const askAnew = () => client.reconnect().then((now) => ask(now).finally(() => now.close()));
  return waitForDaemon(io, askAnew, withinMs);
}
