// The result of a test message in words, for the command line and the page.

import type { WebhookTest } from '../gen/syncer/control/v1/settings.ts';
import type { Translate } from './translate.ts';

export function describeWebhookTest(
  {
    host,
    form,
    key,
    ok,
    why = '',
    retry = false,
  }: Omit<WebhookTest, 'why' | 'retry'> & Partial<WebhookTest>,
  t: Translate,
): { readonly text: string; readonly remedy: string } {
  if (ok) return { text: t('cli.say.notified', { host, form }), remedy: '' };
  return {
    // The translator has words for the system's code.
    text: t('cli.say.not-notified', { host, form, why: why === 'timeout' ? 'ETIMEDOUT' : why }),
    remedy: t('cli.say.notify-remedy', { key, refused: retry ? 'no' : 'yes' }),
  };
}
