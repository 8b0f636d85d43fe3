// `syncer setup`: the wizard for the command line. Each step first looks whether it is done, so it can run again.

import { roles } from '../../../proto/control/roles.ts';
import { exitCodes, SyncerError } from '../../../proto/errors.ts';
import type { TakeoverPlan } from '../../../proto/gen/syncer/control/v1/recovery.ts';
import { checkPublicKey } from '../../../proto/program/keys.ts';
import { installedService } from '../../../proto/service/service.ts';
import { connectedNames } from '../../../proto/status/workstation.ts';
import { shellWord } from '../../../proto/text/typed-text.ts';
import { withShellProxy } from '../../mesh/trust/find-inviter.ts';
import {
  clearDismissed,
  readDismissed,
  refuseIfDismissed,
} from '../../store/data-dir/dismissed.ts';
import { keysFile } from '../../upgrade/installation.ts';
import { repeatedOption, textOption, type CommandSpec, type OptionValues } from '../command.ts';
import { configOptions } from '../config/flags.ts';
import { durationFrom } from '../duration.ts';
import type { Session } from '../session.ts';
import { readEnrolment, readSettings } from './answers.ts';
import { Dialogue } from './dialogue.ts';
import { grant, hasJoined, join } from './enrol.ts';
import { awaitFirstSync, type Progress } from './first-sync.ts';
import { hasCode, LocalDaemon } from './local-daemon.ts';
import { planSetup, type Plan } from './plan.ts';
import { planProxy } from './proxy.ts';
import { readRecovery, recover, recoverOptions } from './recover.ts';
import { openSiteFile } from './site-file.ts';
import { findTarget, makeDataDir, requireOwnDirectory, start, type Target } from './target.ts';
import { readAhead } from '../read-file.ts';
import {
  isRootHelper,
  serveAsRootHelper,
  startRootHelper,
  type ServiceToSetUp,
} from './root-helper.ts';
import { becomeUserOf } from '../../config/service-user.ts';

type Change =
  | 'configured'
  | 'proxy'
  | 'enabled'
  | 'started'
  | 'joined'
  | 'granted'
  | 'pinned'
  | 'recovered';

export const setupCommand: CommandSpec = {
  name: 'setup',
  about: 'cli.about.setup',
  examples: [
    'syncer setup',
    'syncer setup --cluster-name hub --registry-addr 10.0.0.10',
    'syncer setup --cluster-name lab-3 --registry-addr 10.3.0.5 \\',
    '  --invitation @invitation.txt --managed-by ops',
    'syncer setup --cluster-name ops --registry-kind none --invitation 44DG8-…',
    'syncer setup --recover ops.recovery --via hub.example.com',
  ],
  options: [
    { flags: '--invitation <code>', about: 'cli.setup.option.invitation' },
    { flags: '--managed-by <member>', about: 'cli.setup.option.managed-by' },
    { flags: '--role <role>', about: 'cli.setup.option.role', choices: [...roles, 'admin'] },
    { flags: '--upgrade-key <public-key>', about: 'cli.setup.option.upgrade-key', repeats: true },
    { flags: '--set <key=json>', about: 'cli.setup.option.set', repeats: true },
    { flags: '--paused', about: 'cli.setup.option.paused' },
    { flags: '--proxy <url>', about: 'cli.setup.option.proxy' },
    { flags: '--wait <duration>', about: 'cli.setup.option.wait' },
    ...recoverOptions,
    ...configOptions,
  ],
  ownDataDir: true,
  exits: ['config', 'notFound', 'system', 'io', 'temporary', 'permission'],
  async run(session, _args, options): Promise<number> {
    const { environment, ownsProcess } = session.io;
    const service = installedService(session.version);
    if (service === undefined || ownsProcess !== true || process.getuid?.() !== 0)
      return runSetup(session, options, service);
    if (isRootHelper(environment))
      return serveAsRootHelper(service, environment).then(() => exitCodes.ok);
    const helper = startRootHelper(
      service,
      { proxy: textOption(options, 'proxy'), keys: upgradeKeys(options) },
      environment,
    );
    return runSetup(session, options, helper).finally(() => helper.close());
  },
};

export async function runSetup(
  session: Session,
  options: OptionValues,
  installed: ServiceToSetUp | undefined,
): Promise<number> {
  const changes: Change[] = [];
  try {
    return await setUp(session, options, installed, changes);
  } catch (error) {
    if (session.json) session.printJson({ ok: false, changed: changes.length > 0, changes });
    throw error;
  }
}

async function setUp(
  session: Session,
  options: OptionValues,
  installed: ServiceToSetUp | undefined,
  changes: Change[],
): Promise<number> {
  const { io, t } = session;
  const enrolment = readEnrolment(options, io.environment);
  // Only root may be able to read these, and the next steps give up its rights.
  const files = [/^@(.+)/.exec(enrolment.invitation ?? '')?.[1], installed?.environmentFile];
  for (const file of files) if (file !== undefined) readAhead(file);
  const settings = readSettings(options, io.environment);
  const recovery = await readRecovery(session, options, settings);
  const wait = textOption(options, 'wait');
  const waitMs = wait === undefined ? undefined : durationFrom('--wait', wait);
  const target = findTarget(options, io.environment, installed);
  const { service, dataDir, config } = target;
  requireOwnDirectory(target);
  if (options.proxy !== undefined && service !== undefined && service.environmentFile === undefined)
    throw new SyncerError('setup.machine-proxy');
  const pinKeys = service && installed?.pinKeys;
  if (upgradeKeys(options).length > 0 && pinKeys === undefined)
    throw new SyncerError('upgrade.cannot-pin');
  const proxy = planProxy(textOption(options, 'proxy'), io.environment, service?.environmentFile);
  // The checks must take the same way as the daemon.
  if (io.ownsProcess === true) Object.assign(process.env, proxy.variables);

  becomeUserOf(config ?? dataDir);
  becomeUserOf(dataDir);
  const dialogue = new Dialogue(session, waitMs);
  const daemon = new LocalDaemon(session, dataDir);
  const wasRunning = await daemon.isRunning();
  const file = await openSiteFile(session, target, wasRunning ? daemon : undefined);
  const recovers = recovery !== undefined;
  const plan = await planSetup({ dialogue, target, file, settings, enrolment, recovers });
  if (io.interrupt.aborted) throw new SyncerError('setup.interrupted');
  const done = (change: Change, name = ''): void => {
    changes.push(change);
    dialogue.say('ok', t(`cli.setup.done.${change}`, { name }));
  };

  if (service === undefined) makeDataDir(dataDir);
  const dismissed = readDismissed(dataDir);
  if (plan.code === undefined) refuseIfDismissed(dataDir);
  else if (dismissed !== undefined) clearDismissed(dataDir);
  if (plan.edits.length > 0) {
    // A service that is still starting has read the former settings.
    if (!wasRunning) await service?.stop();
    await file.apply(plan.edits);
    done('configured', file.path);
  }
  if (proxy.save !== undefined) {
    // In this order, an interruption leaves no daemon running with the former proxy.
    await service?.stop();
    if (installed?.saveProxy === undefined) proxy.save();
    else await installed.saveProxy();
    done('proxy', service?.environmentFile);
  }
  if ((await pinKeys?.()) === true) done('pinned', keysFile(io.environment));
  if ((await service?.enable()) === true) done('enabled');
  if (!wasRunning || proxy.save !== undefined) {
    await start(session, target, proxy.variables);
    done('started');
  }
  // A line that is pasted again must not pause a site that has been resumed.
  if (options.paused === true && plan.code !== undefined && !hasJoined(dataDir, plan.code))
    await daemon.call('pause', { cluster: '', direction: 'both' });
  const inviter = await joinAsPlanned(dialogue, daemon, target, plan);
  if (inviter !== undefined) done('joined', inviter);
  if (dismissed?.why === 'removed')
    await daemon.call('closeSite', { cluster: '', action: 'reopen' });
  const takeover = recovery && (await recover(dialogue, daemon, recovery, waitMs));
  if (takeover?.outcome === 'done') done('recovered', takeover.plan.lost);
  else if (takeover !== undefined) {
    const { outcome, plan: planned } = takeover;
    const changed = changes.length > 0;
    const ok = options.dryRun === true;
    if (session.json) session.printJson({ ok, changed, changes, takeover: planned, outcome });
    else session.paragraph(t(`recovery.cli.${outcome}`));
    if (ok) return exitCodes.ok;
    return outcome === 'waiting' ? exitCodes.unavailable : exitCodes.failure;
  }
  const { manager, role } = enrolment;
  if (manager !== undefined && (await grant(daemon, manager, role))) done('granted', manager);
  await requireTrust(daemon, upgradeKeys(options));

  const { mode } = await daemon.call('getCluster', {});
  const isAlone = (takeover?.plan.sites.length ?? 0) === 0;
  const isFounder = isAlone && plan.code === undefined && !settings.has('gossip.join');
  const isReplica = mode === 'cluster' && !settings.has('mode');
  const part = isFounder ? 'founder' : isReplica ? 'replica' : 'joiner';
  const progress = await awaitFirstSync(dialogue, daemon, part, waitMs);
  report(dialogue, { ...target, file: file.path }, progress, changes, takeover?.plan);
  return progress.isDone ? exitCodes.ok : exitCodes.unavailable;
}

function upgradeKeys(options: OptionValues): readonly string[] {
  return repeatedOption(options, 'upgradeKey').map((typed) =>
    checkPublicKey('--upgrade-key', typed),
  );
}

/** Pinning a key again does not end its revocation. */
async function requireTrust(daemon: LocalDaemon, pinned: readonly string[]): Promise<void> {
  if (pinned.length === 0) return;
  const { keys } = await daemon.call('getUpgrade', {});
  const key = pinned.find((one) => !keys.includes(one));
  if (key !== undefined) throw new SyncerError('upgrade.revoked', { key });
}

async function joinAsPlanned(
  dialogue: Dialogue,
  daemon: LocalDaemon,
  target: Target,
  { code, namesSite }: Plan,
): Promise<string | undefined> {
  if (code === undefined) return undefined;
  try {
    return await dialogue.patiently(() => join(daemon, code));
  } catch (error) {
    // Otherwise the next run, with a free name, would be refused as another site's.
    if (namesSite && hasCode(error, 'invite.name-taken', 'invite.own-name')) {
      const file = await openSiteFile(dialogue.session, target, daemon);
      await file.apply([{ key: 'clusterName', value: undefined }]);
    }
    throw withShellProxy(error, dialogue.session.io.environment);
  }
}

function report(
  dialogue: Dialogue,
  { dataDir, config, service, file }: Target & { readonly file: string },
  { state, ticks, isDone, verdict }: Progress,
  changes: readonly Change[],
  takeover: TakeoverPlan | undefined,
): void {
  const { session } = dialogue;
  const { t } = session;
  const site = state.identity?.cluster ?? '';
  const connected = connectedNames(state);
  if (session.json) {
    session.printJson({
      ok: isDone,
      changed: changes.length > 0,
      changes,
      site,
      verdict,
      connected,
      checks: ticks,
      file,
      dataDir,
      service: service?.name,
      takeover,
    });
    return;
  }
  for (const { id, tone, text, remedy } of ticks) {
    const line = t('cli.say.finding', { title: t(`ui.wizard.line.${id}`), finding: text });
    dialogue.say(tone === 'good' ? 'ok' : tone === 'bad' ? 'fail' : 'info', line, remedy);
  }
  session.line();
  const names = { site, peer: connected[0] ?? '', more: connected.length - 1 };
  session.paragraph(isDone ? t(`ui.wizard.verdict.${verdict}`, names) : t('cli.setup.unfinished'));
  if (changes.length === 0) session.line(t('cli.setup.unchanged'));
  else if (verdict === 'alone' && (state.pool?.sites.length ?? 0) < 2)
    session.paragraph(t('cli.setup.invite-next'));
  else if (verdict === 'replica') session.paragraph(t('cli.say.joined-replica-next'));
  if (takeover !== undefined) session.paragraph(t('recovery.cli.next'));
  if (service === undefined && changes.includes('started')) {
    const flags = ['--data-dir', dataDir, ...(config === undefined ? [] : ['--config', config])];
    session.paragraph(t('cli.setup.no-service'));
    session.line(`  syncer daemon ${flags.map((word) => shellWord(word)).join(' ')}`);
  }
}
