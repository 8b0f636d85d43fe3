// Errors, incidents and self-checks are worded for the command line. The window has its own remedies, and labels for the keys.

import type { MessageKey, MessageParameters, Translate } from '../../proto/text/message-types.ts';
import { englishCatalogue, lookUp } from '../../proto/text/translator.ts';

/** Messages about the value of a key. Those about the syntax of a file must spell it as the file does. */
const aboutValues =
  /^(?:config\.expects|errors\.(?:listen|config\.(?:wrong-value|missing-value|incomplete|member-name|local-only|secret-again|unusable-file)))\./;
const replaceable = /^(?:errors|health|doctor|fleet)\./;
const keyParameters: ReadonlySet<string> = new Set(['key', 'needs', 'other', 'changed']);

/** Returns a translator that prefers the messages under `ui.instead`. */
export function inWindowWords(translate: Translate): Translate {
  const labelled = ([name, value]: [string, MessageParameters[string]]) => {
    const label = `config.label.${value}`;
    return keyParameters.has(name) && isMessage(label)
      ? ([name, translate('ui.settings.named', { label: translate(label) })] as const)
      : ([name, value] as const);
  };
  return (key, parameters = {}) => {
    const own = replaceable.test(key) ? `ui.instead.${key.replace(/^errors\./, '')}` : '';
    return translate(
      isMessage(own) ? own : key,
      aboutValues.test(key)
        ? Object.fromEntries(Object.entries(parameters).map(labelled))
        : parameters,
    );
  };
}

function isMessage(key: string): key is MessageKey {
  return lookUp(englishCatalogue, key) !== undefined;
}
