import { language } from '../lib/language.svelte.ts';

/** Returns “a, b and c” in the reader's language. */
export function listNames(names: readonly string[]): string {
  return new Intl.ListFormat(language.locale === 'en' ? 'en-GB' : language.locale).format(names);
}
