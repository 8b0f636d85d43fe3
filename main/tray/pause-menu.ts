// The tray's choice of pauses, for this site or a managed one.

import { pauseChoices } from '../../proto/control/pause-choices.ts';
import type { Target } from '../../proto/control/transport.ts';
import type { Translate } from '../../proto/text/translate.ts';
import { item, line, separator, submenu, type TrayEntry } from './tray-entry.ts';

export function pauseMenu(t: Translate, at?: Target): TrayEntry {
  const choices = pauseChoices.flatMap(({ direction, end, untilMs }, index) => [
    ...(end === 'hour' && index > 0 ? [separator] : []),
    ...(end === 'hour' ? [line(t('health.pause.hint', { direction }))] : []),
    item(t('health.pause.choice', { direction, end }), { do: 'pause', direction, untilMs, at }),
  ]);
  return submenu(t('desktop.tray.pause-menu'), choices);
}
