// Translates the reasons that syncers give each other, such as why a stream has ended. They travel in English, because
// logs show them as they are. The English texts in `link-reason` are those words exactly,
// except for the ones in `reworded`.

import en from '../locales/en.json' with { type: 'json' };
import type { MessageKey, Translate } from './message-types.ts';

type Name = keyof (typeof en)['link-reason'];

/** The words that travel, where operators are shown plainer ones. Other sites recognise them, so they stay. */
const reworded: Partial<Record<Name, string>> = {
  dropped: 'no longer replicated with',
  quiet: 'nothing heard for {seconds} s',
  'other-certificate': "the certificate is of '{other}', and does not speak for '{site}'",
  'name-taken': "'{node}' does not speak for '{site}'",
  stranger: "'{site}' is no cluster of this pool",
  'relay-deaf': "'{relay}' does not hear '{site}'",
  unheard: "'{site}' is not heard",
  'no-relay': "'{site}' relays nothing (peers.through there)",
  'not-heard-yet': 'not heard yet',
  unsaid: 'the peer does not say',
  'leader-unheard': 'the leader is not heard',
  'edge-unheard': "'{site}' dials out, and no relay of ours hears it",
  'no-route': "no relay of ours hears '{site}'",
};

/** Each reason as the daemon words it. */
export const streamReasons = Object.entries(en['link-reason']).map(([name, text]) => ({
  key: `link-reason.${name}` as MessageKey,
  words: reworded[name as Name] ?? text.replaceAll("''", "'"),
}));

const sources = streamReasons.map(({ key, words }) => ({
  key,
  source: words.replaceAll(/[.()]/g, String.raw`\$&`),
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
