<!-- A change that waits for a restart: restart now, or take the change back. -->
<script lang="ts">
  import Button from '../components/Button.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { goBack, restart } from '../settings/change-watch.svelte.ts';

  const { t } = language;
  const host = getHost();
</script>

<Button does="rollBackConfig" onclick={() => void goBack(host)}>{t('ui.watch.go-back')}</Button>
<Button does="restart" kind="main" onclick={() => void restart(host)}>
  {t('ui.watch.restart')}
</Button>
