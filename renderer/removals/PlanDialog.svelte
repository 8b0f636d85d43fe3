<!-- A preview of what approving would remove. -->
<script lang="ts">
  import type { HeldRemoval } from '../../proto/gen/syncer/control/v1/control.ts';
  import Dialog from '../components/Dialog.svelte';
  import { language } from '../lib/language.svelte.ts';
  import HeldPlan from './HeldPlan.svelte';

  interface Props {
    removals: readonly HeldRemoval[];
    onclose: () => void;
  }
  const { removals, onclose }: Props = $props();
  const { t } = language;
</script>

<Dialog title={t('ui.held.plan-title', { count: removals.length })} oncancel={onclose}>
  <HeldPlan {removals} />
</Dialog>
