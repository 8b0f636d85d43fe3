<!-- Changes that wait for a restart: restart now, or take them back. -->
<script lang="ts">
  import { undoWaiting } from '../../proto/actions/undo.ts';
  import { perform } from '../actions/sites.ts';
  import Button from '../components/Button.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { changeWatch, restart } from '../settings/change-watch.svelte.ts';

  const { t } = language;
  const host = getHost();

  async function undo(): Promise<void> {
    await perform(undoWaiting(), host.daemon);
    changeWatch.end();
  }
</script>

<Button does="rollBackConfig" onclick={() => void undo()}>{t('ui.watch.go-back')}</Button>
<Button does="restart" kind="main" onclick={() => void restart(host)}>
  {t('ui.watch.restart')}
</Button>
