<!-- Stays while losing this machine would freeze the pool, and offers the recovery file. -->
<script lang="ts">
  import Button from '../components/Button.svelte';
  import Dialog from '../components/Dialog.svelte';
  import Notice from '../components/Notice.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import UpgradeKey from '../program/UpgradeKey.svelte';

  const { t } = language;
  const { desktop } = getHost();
  /** Set while the dialog is open. */
  let publicKey = $state<string>();

  async function open(): Promise<void> {
    // Creating a key then says what is wrong with its file.
    const key = await desktop?.upgradeKey({ step: 'show' }).catch(() => undefined);
    publicKey = key?.publicKey ?? '';
  }
</script>

{#if daemonState.state?.pool?.recovery?.state === 'needed'}
  <Notice
    tone="warn"
    word={t('recovery.ui.warning')}
    text={t('health.text.no-recovery-file')}
    remedy={t(desktop ? 'recovery.ui.about' : 'health.remedy.no-recovery-file')}
  >
    {#snippet actions()}
      {#if desktop}<Button onclick={() => void open()}>{t('recovery.ui.title')} …</Button>{/if}
    {/snippet}
  </Notice>
{/if}
{#if desktop !== undefined && publicKey !== undefined}
  <Dialog ofSeveralSites title={t('recovery.ui.title')} oncancel={() => (publicKey = undefined)}>
    <p class="second">{t('recovery.ui.about')}</p>
    <UpgradeKey shell={desktop} bind:publicKey />
  </Dialog>
{/if}
