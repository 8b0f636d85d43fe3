// Finds settings by their flag, label, key, group or description: for the search of the page, and for Ctrl-K.

import { flagsByKey, flagsOf, goSyncerFlags } from '../../proto/flags.ts';
import type { MessageKey, Translate } from '../../proto/text/translate.ts';
import { englishCatalogue, translatorOf } from '../../proto/text/translator.ts';
import { helpOf, labelOf, placeOf, places, type Section } from './layout.ts';
import { target } from '../lib/target.ts';

/** Commands and keys are English, so English words are found in every language. */
export const english = translatorOf('en', englishCatalogue);

export interface FoundSetting {
  readonly label: string;
  /** What else it is called: its label in English, and its flags, also as they were typed. */
  readonly names: readonly string[];
  /** Where it stands, in the reader's language. */
  readonly section: string;
  readonly route: { readonly page: 'settings'; readonly query: Readonly<Record<string, string>> };
}

/** Settings that are no keys of the daemon's configuration. */
const others: readonly (readonly [Section, MessageKey])[] = [
  ...(target === undefined ? [['people', 'ui.tokens.title'] as const] : []),
  ['managers', 'ui.section.managers'],
  ['alerts', 'ui.settings.test.send'],
  ['appearance', 'ui.settings.language'],
  ['appearance', 'ui.settings.theme'],
  ['desktop', 'desktop.update.title'],
  ['desktop', 'ui.desktop.startAtLogin'],
  ['desktop', 'ui.desktop.startHidden'],
  ['desktop', 'ui.desktop.startDaemon'],
  ['desktop', 'ui.desktop.keepDaemonOnQuit'],
  ['desktop', 'ui.desktop.onClose'],
  ['desktop', 'ui.desktop.notifications'],
];

/** Returns the settings that have every word of `text`, the best first. */
export function findSettings(
  text: string,
  translate: Translate,
  { isDesktop }: { readonly isDesktop: boolean },
): readonly FoundSetting[] {
  const ofKeys = places.map(({ key, section, group }) => ({
    rank: rankOfKey(text, key, translate),
    label: labelOf(key, translate),
    names: [labelOf(key, english), ...flagsOf(key), ...(isFlagOf(key, text) ? [text] : [])],
    section: `${translate(`ui.section.${section}`)} › ${translate(`ui.settings.group.${group}`)}`,
    route: { page: 'settings', query: { key } } as const,
  }));
  const ofOthers = others
    .filter(([section]) => isDesktop || section !== 'desktop')
    .map(([name, message]) => {
      const label = translate(message);
      const section = translate(`ui.section.${name}`);
      const route = { page: 'settings', query: { section: name } } as const;
      const names = [english(message)];
      return { rank: rankOf(text, [label, ...names, section]), label, names, section, route };
    });
  return [...ofKeys, ...ofOthers]
    .filter(({ rank }) => rank >= 0)
    .sort((a, b) => a.rank - b.rank)
    .map(({ rank: _rank, ...found }) => found);
}

/** Returns how well a key fits: 0 is best, -1 not at all. */
export function rankOfKey(
  text: string,
  key: string,
  translate: Translate,
  help = helpOf(key, translate),
): number {
  if (isFlagOf(key, text)) return 0;
  const { section, group } = placeOf(key);
  const place = `${translate(`ui.section.${section}`)} ${translate(`ui.settings.group.${group}`)}`;
  const names = [key, labelOf(key, english), ...flagsOf(key)].join(' ');
  return rankOf(text, [labelOf(key, translate), names, place, help]);
}

/** Accepts `sc-addr`, `sc addr`, `SYNCER_SC_ADDR`, and `--sc-addr` with or without a value. */
function isFlagOf(key: string, text: string): boolean {
  const typed = text.normalize('NFKC').toLowerCase().trim();
  const dashed = /^\p{Pd}+([\w-]+)/u.exec(typed)?.[1];
  const name = (dashed ?? typed.replaceAll(/^syncer_|=.*/g, '')).replaceAll(/[\s_]+/g, '-');
  if (flagsByKey[key]?.names.includes(name) === true) return true;
  // Without any dash, these are ordinary words such as “registry”.
  return /\p{Pd}/u.test(typed) && goSyncerFlags.some((old) => old.key === key && old.flag === name);
}

/** Returns how many of `texts` it takes until all words have occurred, or -1. */
function rankOf(text: string, texts: readonly string[]): number {
  const words =
    text
      .normalize('NFKC')
      .toLowerCase()
      .match(/[^\s-]\S*/g) ?? [];
  if (words.length === 0) return -1;
  const found = words.map((word) => texts.findIndex((each) => each.toLowerCase().includes(word)));
  return found.includes(-1) ? -1 : Math.max(...found) + 1;
}
