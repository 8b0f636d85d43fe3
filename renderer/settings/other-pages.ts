// Keys that are changed on pages of their own: rules need their plan, and choosing the cluster mode before two more
// machines run would stop the synchronisation.

import type { ConfigEntry } from '../../proto/gen/syncer/control/v1/control.ts';
import type { Translate } from '../../proto/text/translate.ts';
import type { Page } from '../lib/router.svelte.ts';
import { choiceLabel } from './value-words.ts';

/** Returns the present value in words, and the link that replaces the field. */
export function otherPageOf(
  { key, valueJson }: ConfigEntry,
  translate: Translate,
): { readonly value: string; readonly page: Page; readonly action: string } | undefined {
  if (key === 'mode') {
    const mode = String(JSON.parse(valueJson));
    const action = translate(mode === 'cluster' ? 'ui.replicas.open' : 'ui.replicas.add');
    return { value: choiceLabel(key, mode, translate), page: 'replicas', action };
  }
  if (key !== 'rules.export' && key !== 'rules.import') return undefined;
  const rules: unknown = JSON.parse(valueJson);
  const value = translate('ui.settings.rules', { count: Array.isArray(rules) ? rules.length : 0 });
  return { value, page: 'rules', action: translate('ui.settings.open-rules') };
}
