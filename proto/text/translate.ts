// Translates messages into any of the languages. The page imports only types from here (see translator.ts).

import zhCN from '../locales/zh-CN.json' with { type: 'json' };
import type { Translate } from './message-types.ts';
import { englishCatalogue, translatorOf, type Catalogue, type Locale } from './translator.ts';

export { locales, pickLocale } from './translator.ts';
export type { MessageKey, MessageParameters, Translate } from './message-types.ts';
export type { Locale } from './translator.ts';

const catalogues: Readonly<Record<Locale, Catalogue>> = { en: englishCatalogue, 'zh-CN': zhCN };

/** Returns the translator for a language. With `verbatim`, for logs, errors of the system are not translated. */
export function createTranslator(locale: Locale, errors?: 'verbatim'): Translate {
  return translatorOf(locale, catalogues[locale], errors);
}
