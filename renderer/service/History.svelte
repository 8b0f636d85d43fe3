<!-- What has happened to a service. The activity log records only its name, not its app. -->
<script lang="ts">
  import MissingReplicas from '../activity/MissingReplicas.svelte';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import Failed from '../components/Failed.svelte';
  import Loading from '../components/Loading.svelte';
  import Timeline from '../components/Timeline.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';

  const { name }: { name: string } = $props();
  const { t } = language;
  const { daemon } = getHost();
  const history = new Resource(() =>
    daemon.activity({ cluster: '', service: name, instance: '', action: '', limit: 10 }),
  );
  $effect(() => {
    dependOn(daemonState.pulse);
    void history.refresh();
  });
</script>

<Card title={t('ui.instance.history')} hint={t('ui.service.history.hint')} divided padded>
  {#snippet actions()}
    <Button size="low" href={formatRoute({ page: 'activity', query: { service: name } })}>
      {t('ui.service.history.all')}
    </Button>
  {/snippet}
  {#if history.error !== undefined && daemonState.connection.state !== 'lost'}
    <Failed
      what={t('ui.instance.history')}
      error={history.error}
      shownSinceMs={history.loadedMs}
      onretry={() => void history.refresh()}
    />
  {/if}
  <MissingReplicas nodes={history.value?.missingReplicas} />
  {#if history.value === undefined}
    <p class="quiet"><Loading text={t('ui.loading.activity')} error={history.error} brief /></p>
  {:else if history.value.entries.length === 0}
    <p class="quiet">{t('ui.empty.history')}</p>
  {:else}
    <Timeline entries={history.value.entries} />
  {/if}
</Card>
