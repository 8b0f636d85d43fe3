<!-- Every entry of the activity log, filtered by the daemon. Older entries are loaded on demand. -->
<script lang="ts">
  import { dependOn } from '../lib/depend-on.ts';
  import type { Activity } from '../../proto/gen/syncer/control/v1/control.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import Choice from '../components/Choice.svelte';
  import ExportMenu from '../components/ExportMenu.svelte';
  import Failed from '../components/Failed.svelte';
  import FilterBox from '../components/FilterBox.svelte';
  import Timeline from '../components/Timeline.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { router } from '../lib/router.svelte.ts';
  import { actionLabel } from '../lib/labels.ts';
  import CopiesThen from './CopiesThen.svelte';
  import { entryColumns } from './entries.ts';
  import MissingReplicas from './MissingReplicas.svelte';
  import { momentOf, toField, toLink } from './moment.ts';
  import { readAll, readOlder, type Page } from './older.ts';
  import Loading from '../components/Loading.svelte';

  const { t } = language;
  const { daemon } = getHost();
  const actions = [
    'created',
    'imported',
    'updated',
    'replaced',
    'withheld',
    'offered',
    'removed',
    'held',
    'kept',
    'approved',
    'refused',
    'failed',
    'released',
    'service-created',
    'service-updated',
    'service-removed',
    'paused',
    'resumed',
    'retired',
    'withdrawn',
    'reopened',
    'joined',
    'met',
    'silent',
    'heard',
    'left',
    'registry-away',
    'registry-waits',
    'registry-back',
    'origin-away',
    'origin-waits',
    'origin-back',
    'down',
    'down-ended',
    'wait-ended',
    'started',
    'settled',
    'signed-in',
    'configured',
    'managed',
    'token-made',
    'token-withdrawn',
    'manager-allowed',
    'manager-revoked',
    'keys',
    'invited',
    'joined-pool',
    'expelled',
    'secured',
    'accepted',
    'member-removed',
    'lead-moved',
    'lead-taken',
    'left-pool',
    'restart',
    'stop',
  ] as const;
  /** One page of the log. */
  const pageSize = 100;

  let older = $state.raw<readonly Activity[]>([]);
  let reachedEnd = $state(false);
  const service = $derived(router.get('service'));
  const cluster = $derived(router.get('cluster'));
  const action = $derived(router.get('action'));
  /** To the minute; undefined: now. */
  const untilMs = $derived(momentOf(router.get('until')));
  const filter = $derived(`${service}\n${cluster}\n${action}\n${untilMs ?? ''}`);
  const newest = new Resource(() => read({ beforeMs: untilMs, limit: pageSize }));
  const entries = $derived([...(newest.value?.entries ?? []), ...older]);
  const filtered = $derived(service !== '' || cluster !== '' || action !== '');

  let asked = '';
  $effect(() => {
    dependOn(daemonState.pulse);
    if (asked !== filter) {
      newest.clear();
      older = [];
      reachedEnd = false;
      asked = filter;
    }
    // Does not move the list while somebody reads older entries.
    if (older.length === 0) void newest.refresh();
  });

  function read(page: Page) {
    return daemon.activity({ cluster, service, instance: '', action, ...page });
  }

  const allEntries = () => readAll(read, untilMs);
  const more = new Resource(() => readOlder(read, entries, pageSize));
  async function showOlder(): Promise<void> {
    const of = filter;
    await more.refresh();
    if (of !== filter || more.value === undefined || more.error !== undefined) return;
    older = [...older, ...more.value];
    reachedEnd = more.value.length === 0;
  }
</script>

<div class="tools">
  <FilterBox
    value={service}
    label={t('ui.activity.service')}
    onchange={(value: string) => router.refine({ service: value })}
  />
  <Choice
    label={t('ui.column.action')}
    value={action}
    options={[
      { value: '', text: t('ui.activity.all-actions') },
      ...actions.map((name) => ({ value: name, text: actionLabel(name) })),
    ]}
    onchange={(value: string) => router.refine({ action: value })}
  />
  <label class="row">
    <span class="second">{t('ui.activity.until')}</span>
    <input
      type="datetime-local"
      value={untilMs === undefined ? '' : toField(untilMs)}
      onchange={(event) => router.refine({ until: toLink(event.currentTarget.value) })}
    />
  </label>
  <div class="end"><ExportMenu name="activity" columns={entryColumns(t)} rows={allEntries} /></div>
</div>

{#if untilMs !== undefined}
  {#if service === ''}
    <p class="quiet">{t('ui.then.name-service')}</p>
  {:else}
    <CopiesThen {service} {cluster} atMs={untilMs} />
    <h2>{t('ui.timeline.label')}</h2>
  {/if}
{/if}

{#if newest.error !== undefined && daemonState.connection.state === 'connected'}
  <Failed
    what={t('ui.page.activity')}
    error={newest.error}
    shownSinceMs={newest.loadedMs}
    onretry={() => void newest.refresh()}
  />
{/if}
<MissingReplicas nodes={newest.value?.missingReplicas} />
{#if newest.value === undefined}
  <p class="quiet"><Loading text={t('ui.loading.activity')} error={newest.error} /></p>
{:else if entries.length === 0}
  <p class="quiet">
    {t(
      filtered
        ? 'ui.empty.filtered'
        : untilMs === undefined
          ? 'ui.empty.activity'
          : 'ui.activity.no-decisions',
    )}
  </p>
{:else}
  <Card><div class="entries"><Timeline {entries} /></div></Card>
  {#if more.error !== undefined}
    <Failed what={t('ui.page.activity')} error={more.error} onretry={() => void showOlder()} />
  {:else if reachedEnd || entries.length < pageSize}
    <p class="quiet">{t('ui.activity.end')}</p>
  {:else}
    <div><Button onclick={() => void showOlder()}>{t('ui.activity.older')}</Button></div>
  {/if}
{/if}

<style>
  .entries {
    padding-inline: var(--space-4);
  }
</style>
