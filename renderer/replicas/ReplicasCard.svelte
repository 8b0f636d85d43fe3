<!-- The syncers of this site, for the pages about sites. -->
<script lang="ts">
  import Plus from '@lucide/svelte/icons/plus';
  import Button from '../components/Button.svelte';
  import { access } from '../lib/access.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { followSyncers } from './site-syncers.svelte.ts';
  import SyncerList from './SyncerList.svelte';
  import { formatRoute } from '../lib/router.svelte.ts';

  const { t } = language;
  const syncers = followSyncers();
  /** Who may not add machines only gets the link to the details. */
  const phase = $derived(
    access.may('inviteReplicas') ? syncers.resource.value?.setup?.phase : undefined,
  );
  const href = formatRoute({ page: 'replicas', query: {} });
</script>

<SyncerList {syncers}>
  {#snippet actions()}
    {#if phase === 'alone'}
      <Button size="low" icon={Plus} {href}>{t('ui.replicas.add')}</Button>
    {:else if phase === 'preparing' || phase === 'ready'}
      <Button size="low" {href}>{t('ui.replicas.continue')}</Button>
    {:else}
      <Button size="low" kind="quiet" {href}>{t('ui.replicas.open')}</Button>
    {/if}
  {/snippet}
</SyncerList>
