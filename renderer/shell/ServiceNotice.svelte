<!-- Explains why the system's daemon cannot be used, and offers the remedy. -->
<script lang="ts">
  import type { DaemonProcess, DesktopClient, ServiceFacts } from '../../proto/ipc/contract.ts';
  import Button from '../components/Button.svelte';
  import Notice from '../components/Notice.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { noteFailure } from '../lib/order.ts';
  import { stateLabel } from '../lib/labels.ts';

  interface Props {
    desktop: DesktopClient;
    process: DaemonProcess;
    service: ServiceFacts;
    onstart: () => void;
  }
  const { desktop, process, service, onstart }: Props = $props();
  const { t } = language;
  let needsLogin = $state(false);

  async function allow(): Promise<void> {
    try {
      ({ needsLogin } = await desktop.allowUser({}));
    } catch (error) {
      noteFailure(error, t);
    }
  }
</script>

{#if process.state === 'stopped'}
  <Notice
    tone="unknown"
    word={stateLabel('stopped')}
    text={t('ui.service-notice.stopped', { ...service })}
    remedy={t('ui.service-notice.stopped-remedy', { ...service })}
  >
    {#snippet actions()}
      <Button kind="main" onclick={onstart}>{t('ui.process.start')}</Button>
    {/snippet}
  </Notice>
{:else}
  <Notice
    tone="warn"
    word={stateLabel('warning')}
    text={t('ui.service-notice.refused', { ...service })}
    remedy={t(needsLogin ? 'ui.service-notice.log-in-again' : 'ui.service-notice.refused-remedy')}
  >
    {#snippet actions()}
      {#if !needsLogin}
        <Button kind="main" onclick={() => void allow()}>{t('ui.service-notice.allow')}</Button>
      {/if}
    {/snippet}
  </Notice>
{/if}
