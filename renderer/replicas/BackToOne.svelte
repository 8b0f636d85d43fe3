<!-- From three syncers to one: this machine restarts in single mode, and the others wait as they did before the switch. -->
<script lang="ts">
  import Button from '../components/Button.svelte';
  import Dialog from '../components/Dialog.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { applyChange } from '../settings/apply-change.ts';
  import { changeWatch, restart } from '../settings/change-watch.svelte.ts';

  const { node }: { node: string } = $props();
  const { t } = language;
  const host = getHost();
  const changes = [{ key: 'mode', valueJson: '"single"' }];
  let isAsking = $state(false);
  let isBusy = $state(false);

  async function goBack(): Promise<void> {
    isBusy = true;
    const order = host.daemon
      .config({})
      .then(({ version }) => host.daemon.applyConfig({ expectedVersion: version, changes }));
    if (await applyChange(order)) await restart(host);
    // The way to three is the switch with its checks, and not an Undo.
    changeWatch.end();
    isBusy = false;
    isAsking = false;
  }
</script>

<Button does="applyConfig" onclick={() => (isAsking = true)}>
  {t('ui.replicas.back-to-one')} …
</Button>

{#if isAsking}
  <Dialog
    title={t('ui.replicas.back-title', { node })}
    verb={t('ui.replicas.back-to-one')}
    busy={isBusy}
    onconfirm={() => void goBack()}
    oncancel={() => (isAsking = false)}
  >
    <p>{t('ui.replicas.back-about')}</p>
  </Dialog>
{/if}
