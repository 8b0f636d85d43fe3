<!-- A failed request, with its remedy and a button to try again. -->
<script lang="ts">
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { describeFailure, isOfConnection, isOfManagement } from '../lib/failure.ts';
  import { formatTime } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import { processState } from '../lib/process-state.svelte.ts';
  import Button from './Button.svelte';
  import Notice from './Notice.svelte';

  interface Props {
    /** What could not be loaded. */
    what: string;
    error: unknown;
    /** When the data that is still shown was loaded; 0 if none is shown. */
    shownSinceMs?: number;
    /** In a dialog, which hides what the page says. */
    inDialog?: boolean;
    onretry: () => void;
  }
  const { what, error, shownSinceMs = 0, inDialog = false, onretry }: Props = $props();
  const { t } = language;

  const isSaid = $derived(
    !inDialog &&
      (daemonState.connection.state === 'lost' || processState.process?.state === 'stopping') &&
      (isOfConnection(error) || isOfManagement(error)),
  );
  const failure = $derived(describeFailure(error, t));
  const text = $derived(
    shownSinceMs === 0
      ? t('ui.failure.loading', { what, detail: failure.text })
      : t('ui.failure.loading-kept', {
          what,
          detail: failure.text,
          time: formatTime(shownSinceMs, Date.now(), language.locale),
        }),
  );
</script>

{#if !isSaid}
  <Notice tone="bad" word={t('ui.state.failed')} {text} remedy={failure.remedy}>
    {#snippet actions()}<Button onclick={onretry}>{t('ui.do.retry')}</Button>{/snippet}
  </Notice>
{/if}
