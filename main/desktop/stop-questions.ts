// What the tray and the menu ask before they stop the daemon. The page has its own dialogs.

import { dialog } from 'electron';
import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
import type { Translate } from '../../proto/text/translate.ts';

export function mayQuit(state: State | undefined, t: Translate): Promise<boolean> {
  const detail = `${t('desktop.quit.detail')} ${endedCalls(state, t)}`.trim();
  return ask(t('desktop.quit.title'), detail, t('desktop.quit.stop'), t);
}

/** Only asks if calls through the pool are open. */
export async function mayEndCalls(
  state: State | undefined,
  verb: string,
  t: Translate,
): Promise<boolean> {
  const detail = endedCalls(state, t);
  return detail === '' || ask(t('ui.calls.end-title'), detail, verb, t);
}

function endedCalls(state: State | undefined, t: Translate): string {
  const count = state?.peers?.calls?.openHere ?? 0;
  return count === 0 ? '' : t('cli.calls.ends', { count });
}

export async function ask(
  message: string,
  detail: string,
  verb: string,
  t: Translate,
): Promise<boolean> {
  const { response } = await dialog.showMessageBox({
    type: 'question',
    message,
    detail,
    buttons: [verb, t('desktop.quit.cancel')],
    defaultId: 1,
    cancelId: 1,
  });
  return response === 0;
}
