<!-- Confirms the removal of copies. Shows how many and where, and asks for the number. -->
<script lang="ts">
  import type { HeldRemoval } from '../../proto/gen/syncer/control/v1/control.ts';
  import Dialog from '../components/Dialog.svelte';
  import { language } from '../lib/language.svelte.ts';
  import HeldPlan from './HeldPlan.svelte';

  interface Props {
    removals: readonly HeldRemoval[];
    onconfirm: () => void;
    oncancel: () => void;
  }
  const { removals, onconfirm, oncancel }: Props = $props();
  const { t } = language;
  const count = $derived(removals.length);
</script>

<Dialog
  title={t('ui.held.approve-title', { count })}
  verb={t('ui.held.approve-verb', { count })}
  danger
  typed={String(count)}
  typedLabel={t('ui.held.approve-type', { count })}
  {onconfirm}
  {oncancel}
>
  <p>{t('ui.held.approve-about')}</p>
  <HeldPlan {removals} />
</Dialog>
