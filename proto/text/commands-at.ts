// The texts of a managed site advise commands. Typed at its manager, they need `--at`, or they would act on the manager.

import type { Translate } from './translate.ts';
import { englishCatalogue, lookUp } from './translator.ts';
import { shellWord } from './typed-text.ts';

const command = /“syncer ([a-z][a-z-]*)[^”]*”/g;
const withoutAt =
  /^“syncer (?:config convert|daemon|demo|driver|import|invite(?! --list| --revoke)|join|keys|notify|secure|setup|sites re\w+|system-service|token|ui)\b| --(?:at|config|data-dir|url)\b/;
/** A sentence that says itself where to run its commands. */
const namesPlace = /\bthere\b|\b(?:at|on) (?!once)/i;

/** Returns a translator that adds `--at SITE` to the commands that are meant for that site. */
export function withCommandsAt(translate: Translate, site: string): Translate {
  return (key, parameters) => {
    const text = translate(key, parameters);
    // These errors are the manager's own.
    if (!text.includes('“syncer ') || key.startsWith('errors.manage.')) return text;
    const sentences = (lookUp(englishCatalogue, key) ?? '').split(/\.[ }]/);
    return text.replaceAll(command, (whole, name: string) => {
      const advising = sentences.filter((sentence) => sentence.includes(`“syncer ${name}`));
      const isForSite =
        advising.length > 0 && !advising.some((sentence) => namesPlace.test(sentence));
      return isForSite && !withoutAt.test(whole)
        ? `${whole.slice(0, -1)} --at ${shellWord(site)}”`
        : whole;
    });
  };
}
