// Finds settings by their label, key, group or description: for the search of the page, and for Ctrl-K.

import type { MessageKey, Translate } from '../../proto/text/translate.ts';
import { helpOf, labelOf, placeOf, places, type Section } from './layout.ts';

export interface FoundSetting {
  readonly label: string;
  /** Where it stands, in the reader's language. */
  readonly section: string;
  readonly route: { readonly page: 'settings'; readonly query: Readonly<Record<string, string>> };
}

/** Settings that are no keys of the daemon's configuration. */
const others: readonly (readonly [Section, MessageKey])[] = [
  ['people', 'ui.tokens.title'],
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
    section: `${translate(`ui.section.${section}`)} › ${translate(`ui.settings.group.${group}`)}`,
    route: { page: 'settings', query: { key } } as const,
  }));
  const ofOthers = others
    .filter(([section]) => isDesktop || section !== 'desktop')
    .map(([name, message]) => {
      const label = translate(message);
      const section = translate(`ui.section.${name}`);
      const route = { page: 'settings', query: { section: name } } as const;
      return { rank: rankOf(text, [label, section]), label, section, route };
    });
  return [...ofKeys, ...ofOthers]
    .filter(({ rank }) => rank >= 0)
    .sort((a, b) => a.rank - b.rank)
    .map(({ label, section, route }) => ({ label, section, route }));
}

/** Returns how well a key fits: 0 is best, -1 not at all. */
export function rankOfKey(
  text: string,
  key: string,
  translate: Translate,
  help = helpOf(key, translate),
): number {
  const { section, group } = placeOf(key);
  const place = `${translate(`ui.section.${section}`)} ${translate(`ui.settings.group.${group}`)}`;
  return rankOf(text, [labelOf(key, translate), key, place, help]);
}

/** Returns the index of the first of `texts` up to which all words have occurred. */
function rankOf(text: string, texts: readonly string[]): number {
  const words = text.normalize('NFKC').toLowerCase().match(/\S+/g) ?? [];
  if (words.length === 0) return -1;
  const found = words.map((word) => texts.findIndex((each) => each.toLowerCase().includes(word)));
  return found.includes(-1) ? -1 : Math.max(...found);
}
