// The reader's language, switched without a reload: everything that is shown asks `language.t`.

import { withCommandsAt } from '../../proto/text/commands-at.ts';
import type { MessageKey, MessageParameters } from '../../proto/text/message-types.ts';
import {
  englishCatalogue,
  pickLocale,
  translatorOf,
  type Catalogue,
  type Locale,
} from '../../proto/text/translator.ts';
import { withRuleNumber } from '../rules/rule-number.ts';
import { isolated } from './isolated.ts';
import { loadPart } from './load-part.ts';
import { noteFailure } from './order.ts';
import { target } from './target.ts';
import { inWindowWords } from './window-words.ts';

const catalogues: Readonly<Record<Locale, () => Promise<{ default: Catalogue }>>> = {
  en: () => Promise.resolve({ default: englishCatalogue }),
  'zh-CN': () => import('../../proto/locales/zh-CN.json'),
};

class Language {
  #locale = $state<Locale>('en');
  #translate = $state.raw(inWindowWords(translatorOf('en', englishCatalogue)));
  #wanted: Locale = 'en';

  get locale(): Locale {
    return this.#locale;
  }

  /** If the texts cannot be loaded, it says so and the language stays. */
  async choose(choice: 'system' | Locale): Promise<void> {
    const locale = choice === 'system' ? pickLocale(navigator.language, {}) : choice;
    this.#wanted = locale;
    try {
      const catalogue = await loadPart(catalogues[locale]());
      if (locale !== this.#wanted || locale === this.#locale) return;
      this.#translate = inWindowWords(translatorOf(locale, catalogue.default));
      this.#locale = locale;
      document.documentElement.lang = locale;
    } catch (error) {
      noteFailure(error, this.t);
    }
  }

  t = (key: MessageKey, parameters: MessageParameters = {}): string => {
    const translate = target ? withCommandsAt(this.#translate, target.site) : this.#translate;
    const text = translate(key, isolated(withRuleNumber(parameters, this.#translate)));
    // A line does not break between a number and its unit.
    return key.startsWith('health.duration.') ? text.replaceAll(/(?<=\d) /g, '\u00a0') : text;
  };
}

export const language = new Language();
