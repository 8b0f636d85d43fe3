// Asks for the passphrase of a key file.

import { SyncerError } from '../../proto/errors.ts';
import { canAsk, readAnswer } from './confirm.ts';
import type { Session } from './session.ts';

export async function newPassphrase(session: Session): Promise<string> {
  const passphrase = await passphraseOf(session, 'new');
  if (passphrase === (await passphraseOf(session, 'again'))) return passphrase;
  throw new SyncerError('upgrade.passphrase', { why: 'differs', count: 0 });
}

export async function passphraseOf(
  session: Session,
  which: 'known' | 'new' | 'again',
): Promise<string> {
  const question = `${session.t('ui.upgrade.passphrase', { which })}: `;
  const passphrase =
    session.io.environment.SYNCER_KEY_PASSPHRASE ??
    (canAsk(session) ? await readAnswer(session, question, true) : undefined);
  if (passphrase !== undefined) return passphrase;
  throw new SyncerError('upgrade.passphrase', { why: 'missing', count: 0 });
}
