<!-- The syncers of this site, for the pages about sites. -->
<script lang="ts">
  import Plus from '@lucide/svelte/icons/plus';
  import Button from '../components/Button.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { followSyncers } from './site-syncers.svelte.ts';
  import SyncerList from './SyncerList.svelte';

  const { t } = language;
  const syncers = followSyncers();
  const phase = $derived(syncers.resource.value?.setup?.phase);
</script>

<SyncerList {syncers}>
  {#snippet actions()}
    {#if phase === 'alone'}
      <Button size="low" icon={Plus} href="#/replicas">{t('ui.replicas.add')}</Button>
    {:else if phase === 'preparing' || phase === 'ready'}
      <Button size="low" href="#/replicas">{t('ui.replicas.continue')}</Button>
    {:else}
      <Button size="low" kind="quiet" href="#/replicas">{t('ui.replicas.open')}</Button>
    {/if}
  {/snippet}
</SyncerList>
