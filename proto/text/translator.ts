// Translates messages: ICU texts in `locales/`, with keys typed by the English catalogue. Only English is imported
// here, so that the page can load another language when it is chosen. translate.ts has all languages.

import { IntlMessageFormat } from 'intl-messageformat';
import { formatters } from './formatters.ts';
import en from '../locales/en.json' with { type: 'json' };
import type { MessageParameters, Translate } from './message-types.ts';
import { plainParameters } from './system-reason.ts';

export const locales = ['en', 'zh-CN'] as const;
export type Locale = (typeof locales)[number];

export interface Catalogue {
  readonly [name: string]: string | Catalogue;
}

// The library would ask `Intl.NumberFormat` whether it supports the language (see formatters.ts).
IntlMessageFormat.resolveLocale = (locale) => new Intl.Locale(String(locale));

export const englishCatalogue: Catalogue = en;

/**
 * Returns the translator for a language. Missing messages are in English. Errors of the system among the parameters are
 * translated as well, except `verbatim`, for logs.
 */
export function translatorOf(locale: Locale, catalogue: Catalogue, errors?: 'verbatim'): Translate {
  const formats = new Map<string, IntlMessageFormat>();
  const translate: Translate = (key, parameters = {}) => {
    const pattern = lookUp(catalogue, key) ?? lookUp(en, key);
    if (pattern === undefined) return `%${key}%`;
    // Most texts have neither placeholders nor quoting, and the first format is slow to make.
    if (!/[{']/.test(pattern)) return pattern;
    try {
      let format = formats.get(key);
      if (format === undefined) {
        format = new IntlMessageFormat(pattern, locale, undefined, { ignoreTag: true, formatters });
        formats.set(key, format);
      }
      const plain = errors === 'verbatim' ? parameters : plainParameters(parameters, translate);
      return String(format.format<string>(withoutSecondStops(pattern, plain)));
    } catch {
      // A parameter is missing. The raw text with its braces is still better than a stack trace.
      return pattern;
    }
  };
  return translate;
}

/** What a server has said may end with a full stop, where the message has its own. */
function withoutSecondStops(pattern: string, parameters: MessageParameters) {
  const values = { ...parameters };
  for (const [, name = ''] of pattern.matchAll(/\{(detail|reason|warnings)\}+[.。]/g)) {
    const value = values[name];
    if (typeof value === 'string') values[name] = value.trimEnd().replace(/(?<!\.)[.。]$/, '');
  }
  return values;
}

/**
 * Picks the language: the flag, then SYNCER_LANG, LC_ALL, LC_MESSAGES, LANG, as POSIX orders them, and
 * last the system's settings. Any Chinese gets `zh-CN`, everything else `en`.
 */
export function pickLocale(
  flag: string | undefined,
  environment: Readonly<Record<string, string | undefined>>,
  systemLocale?: () => string | undefined,
): Locale {
  const named = [
    flag,
    environment.SYNCER_LANG,
    environment.LC_ALL,
    environment.LC_MESSAGES,
    environment.LANG,
  ].find((text) => text !== undefined && text !== '');
  const request = named ?? systemLocale?.();
  return request !== undefined && /^zh\b|^zh_/i.test(request) ? 'zh-CN' : 'en';
}

export function lookUp(catalogue: Catalogue, key: string): string | undefined {
  let node: string | Catalogue | undefined = catalogue;
  for (const name of key.split('.')) {
    if (typeof node !== 'object' || !Object.hasOwn(node, name)) return undefined;
    node = node[name];
  }
  return typeof node === 'string' ? node : undefined;
}
