<!-- Asks for confirmation if changed rules in the file would remove many copies. -->
<script lang="ts">
  import type { SettingsPlan } from '../../proto/actions/settings-plan.ts';
  import { changeSettings } from '../../proto/actions/settings.ts';
  import ActionDialog from '../actions/ActionDialog.svelte';
  import Button from '../components/Button.svelte';
  import Counts from '../components/Counts.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { lossRows } from '../settings/losses.ts';

  const { t } = language;
  const action = {
    ...changeSettings({ changes: [] }),
    heading: () => ({ title: t('ui.settings.loses-title'), verb: t('ui.settings.apply') }),
  };
  let isAsking = $state(false);
</script>

<Button does="applyConfig" onclick={() => (isAsking = true)}>{t('ui.pinned.look')}</Button>
{#if isAsking}
  <ActionDialog {action} onclose={() => (isAsking = false)}>
    {#snippet details({ losses }: SettingsPlan)}
      {#if losses.length > 0}<Counts rows={lossRows(losses, t)} />{:else}<p>
          {t('ui.settings.loses-none')}
        </p>{/if}
    {/snippet}
  </ActionDialog>
{/if}
