// `syncer setup --recover`: takes the place of a lost member with its recovery file.

import { SyncerError } from '../../../proto/errors.ts';
import type { TakeoverPlan } from '../../../proto/gen/syncer/control/v1/recovery.ts';
import { unlockRecoveryFile } from '../../../proto/program/recovery-file.ts';
import { describeTakeover } from '../../../proto/setup/takeover-plan.ts';
import { noRegistry } from '../../../proto/status/workstation.ts';
import { addressesKey } from '../../../proto/text/registry-address.ts';
import { kindKey } from '../../config/address-settings.ts';
import { sleep } from '../../support/clock.ts';
import { listOption, textOption, type OptionSpec, type OptionValues } from '../command.ts';
import { isConfirmed } from '../confirm.ts';
import { passphraseOf } from '../passphrase.ts';
import type { Session } from '../session.ts';
import { missing, type Settings } from './answers.ts';
import type { Dialogue } from './dialogue.ts';
import type { LocalDaemon } from './local-daemon.ts';

export const recoverOptions: readonly OptionSpec[] = [
  { flags: '--recover <file>', about: 'cli.setup.option.recover' },
  { flags: '--via <address>', about: 'cli.setup.option.via' },
  { flags: '--readmit <sites>', about: 'cli.setup.option.readmit' },
  { flags: '--expel <sites>', about: 'cli.setup.option.expel' },
  { flags: '--yes', about: 'cli.setup.option.yes' },
  { flags: '--dry-run', about: 'cli.setup.option.dry-run' },
];

const pollIntervalMs = 500;
const defaultWaitMs = 120_000;

type Recovery = NonNullable<Awaited<ReturnType<typeof readRecovery>>>;

/** Unlocks the file, and adds the name and kind of the lost member to the settings. `undefined` without `--recover`. */
export async function readRecovery(session: Session, options: OptionValues, settings: Settings) {
  const file = textOption(options, 'recover');
  if (file === undefined) {
    if ((options.via ?? options.readmit ?? options.expel ?? options.dryRun) === undefined)
      return undefined;
    throw missing('--recover <file>');
  }
  if (options.invitation !== undefined)
    throw new SyncerError('invite.mixed-options', { option: 'recover', other: 'invitation' });
  const { site, workstation, secret } = await unlockRecoveryFile(file, () =>
    passphraseOf(session, 'known'),
  );
  if (!settings.has('clusterName')) settings.set('clusterName', site);
  if (workstation && !settings.has(addressesKey) && !settings.has(kindKey))
    settings.set(kindKey, noRegistry);
  const [readmit, expel] = [listOption(options, 'readmit'), listOption(options, 'expel')];
  const address = textOption(options, 'via')?.trim() ?? '';
  const request = { secret, address, readmit, expel };
  return { request, isConfirmed: options.yes === true, isDryRun: options.dryRun === true };
}

/** Shows the plan, and carries it out. Returns it with whether that was confirmed, and is complete. */
export async function recover(
  dialogue: Dialogue,
  daemon: LocalDaemon,
  { request, isConfirmed: isYes, isDryRun }: Recovery,
  waitMs = defaultWaitMs,
): Promise<{ readonly plan: TakeoverPlan; readonly outcome: 'declined' | 'waiting' | 'done' }> {
  const { session } = dialogue;
  const preview = (address: string) =>
    daemon.call('takeOver', { ...request, address, dryRun: true });
  const takeOver = async (address: string): Promise<void> => {
    await daemon.call('takeOver', { ...request, address, dryRun: false });
    daemon.expectRestart();
  };
  const plan = await dialogue.patiently(() => preview(request.address));
  printPlan(session, plan, describeTakeover(plan, session.t));
  const question = session.t('recovery.cli.ask', { lost: plan.lost });
  if (isDryRun || !(isYes || (await isConfirmed(session, question))))
    return { plan, outcome: 'declined' };
  await takeOver(request.address);
  if (!plan.waits) return { plan, outcome: 'done' };

  if (!(await hasHeard(dialogue, daemon, waitMs))) return { plan, outcome: 'waiting' };
  // Only now is it known what has happened since the file was saved.
  const whole = await preview('');
  printPlan(session, whole, []);
  if (request.readmit.length + request.expel.length > 0) await takeOver('');
  return { plan: whole, outcome: 'done' };
}

async function hasHeard(dialogue: Dialogue, daemon: LocalDaemon, waitMs: number): Promise<boolean> {
  const { io, t } = dialogue.session;
  const untilMs = io.clock.monotonicMs() + waitMs;
  while ((await daemon.call('getState', {})).pool?.recovery?.state === 'waiting') {
    if (io.clock.monotonicMs() > untilMs) return false;
    dialogue.say('pending', t('recovery.waiting'));
    // After an interrupt, the next request rejects.
    await sleep(io.clock, pollIntervalMs, io.interrupt).catch(() => undefined);
  }
  return true;
}

function printPlan(session: Session, plan: TakeoverPlan, lines: readonly string[]): void {
  const { t, json } = session;
  if (json) return;
  for (const line of lines) session.paragraph(line);
  const { invited, expelled } = plan;
  if (plan.waits || invited.length + expelled.length === 0) return;
  session.paragraph(t('recovery.plan.since'));
  for (const one of invited) session.line(`  ${t('recovery.cli.invited', { ...one })}`);
  for (const one of expelled) session.line(`  ${t('recovery.cli.expelled', { ...one })}`);
  session.paragraph(t('recovery.cli.choose'));
}
