// The line for a new machine, as `syncer invite`, `replicas invite` and `sites replace` print it.

import type { Daemon } from '../../../proto/actions/action.ts';
import type { InviteResponse } from '../../../proto/gen/syncer/control/v1/control.ts';
import {
  installLine,
  offerInstaller,
  setupLine,
  type SetupAnswers,
} from '../../../proto/setup/setup-line.ts';
import { endProgress, progressOf } from '../actions/run-action.ts';
import { textOption, type OptionSpec, type OptionValues } from '../command.ts';
import type { Session } from '../session.ts';

export const lineOptions: readonly OptionSpec[] = [
  { flags: '--program <file>', about: 'cli.option.invite-program' },
  { flags: '--upgrade-key <public-key>', about: 'cli.option.invite-upgrade-key' },
];

type LineOf = (
  inviter: { readonly name: string; readonly daemon: Daemon },
  invitation: InviteResponse,
  answers: Omit<SetupAnswers, 'code'>,
) => Promise<string>;

/** Checks `lineOptions` before any invitation is made. */
export async function lineMaker(session: Session, options: OptionValues): Promise<LineOf> {
  // Loaded here, because the lists of sites and replicas need no schemas.
  const { checkPublicKey } = await import('../../../proto/program/keys.ts');
  const { ServerFile } = await import('../../../proto/program/server-file.ts');
  const [file, key] = [textOption(options, 'program'), textOption(options, 'upgradeKey')];
  const upgradeKey = key === undefined ? '' : checkPublicKey('--upgrade-key', key);
  const program = file === undefined ? undefined : await ServerFile.open(file);
  return async ({ name: site, daemon }, invitation, given) => {
    const answers = { ...given, upgradeKey, code: invitation.code };
    if (program === undefined) return setupLine(answers);
    const progress = progressOf(session);
    const download = await offerInstaller(
      { ...session.io, daemon },
      invitation,
      program,
      (percent) => progress((t) => t('ui.add.sending', { site, percent })),
    ).finally(() => endProgress(session));
    return installLine(download, answers);
  };
}

export function wantsLine(options: OptionValues): boolean {
  return options.program !== undefined || options.upgradeKey !== undefined;
}
