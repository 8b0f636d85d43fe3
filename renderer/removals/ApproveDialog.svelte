<!-- Confirms the removal of copies: shows who loses what, and asks for the number. -->
<script lang="ts">
  import { lossText } from '../../proto/control/held-facts.ts';
  import Dialog from '../components/Dialog.svelte';
  import { reasonText } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import type { Subject } from './decision.ts';

  interface Props {
    subject: Subject;
    onconfirm: () => void;
    oncancel: () => void;
  }
  const { subject, onconfirm, oncancel }: Props = $props();
  const { t } = language;
  const { count, losing } = $derived(subject);
  const names = $derived(subject.losers.slice(0, 12));
  const named = $derived(names.join(t('ui.app.list-separator')));
</script>

<Dialog
  title={t('ui.held.approve-title', { count })}
  verb={t('ui.held.approve-verb', { count })}
  danger
  typed={String(count)}
  typedLabel={t('ui.held.approve-type', { count: String(count) })}
  {onconfirm}
  {oncancel}
>
  <div class="note" data-tone={losing > 0 ? 'bad' : undefined}>
    <p class="medium">{reasonText(lossText(subject))}</p>
    {#if names.length > 0}
      <p>
        {names.length < losing
          ? t('held.and-more', { named, count: losing - names.length })
          : named}
      </p>
    {/if}
  </div>
  <p class="second">{t('ui.held.approve-about')}</p>
</Dialog>
