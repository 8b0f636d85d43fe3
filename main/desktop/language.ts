// The language of tray, menus and notifications: the person's choice, else the system's.

import {
  createTranslator,
  pickLocale,
  type Locale,
  type Translate,
} from '../../proto/text/translate.ts';
import type { Settings } from '../../proto/ipc/settings.ts';

/** Returns the language for a choice; `systemLocale` as `app.getLocale()` says it. */
export function localeFor(choice: Settings['language'], systemLocale: string): Locale {
  return choice === 'system' ? pickLocale(systemLocale, {}) : choice;
}

export function translatorFor(choice: Settings['language'], systemLocale: string): Translate {
  return createTranslator(localeFor(choice, systemLocale));
}
