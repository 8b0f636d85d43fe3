// Translates the reasons that syncers give each other, such as why a stream has ended. They travel in English, because
// earlier versions and logs show them as they are. The English texts in `link-reason` are those words exactly.

import en from '../locales/en.json' with { type: 'json' };
import type { MessageKey, Translate } from './message-types.ts';

const sources = Object.entries(en['link-reason']).map(([name, text]) => ({
  key: `link-reason.${name}` as MessageKey,
  source: text.replaceAll("''", "'").replaceAll(/[.()]/g, String.raw`\$&`),
}));
const placeholder = /\{(\w+)\}/g;
/** A reason is a whole part of a text. */
const whole = (source: string): string => `(?<=^|: )(?:${source})(?=$|: )`;
const value = '[^:]{1,200}?';

const any = new RegExp(
  whole(sources.map(({ source }) => source.replaceAll(placeholder, value)).join('|')),
);
const known = sources.map(({ key, source }) => ({
  key,
  pattern: new RegExp(whole(source.replaceAll(placeholder, `(?<$1>${value})`))),
}));

export function hasStreamReason(text: string): boolean {
  return any.test(text);
}

/** Returns the text with such reasons in the translator's language. */
export function plainStreamReason(text: string, translate: Translate): string {
  return known.reduce((result, { key, pattern }) => {
    const found = pattern.exec(result);
    return found === null
      ? result
      : result.replace(pattern, () => translate(key, { ...found.groups }));
  }, text);
}
