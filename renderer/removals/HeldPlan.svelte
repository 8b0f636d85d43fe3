<!-- The copies that the selected removals would remove now, by service and site. -->
<script lang="ts">
  import type { HeldRemoval } from '../../proto/gen/syncer/control/v1/control.ts';
  import Counts from '../components/Counts.svelte';
  import Failed from '../components/Failed.svelte';
  import Loading from '../components/Loading.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';

  const { removals }: { removals: readonly HeldRemoval[] } = $props();
  const { t } = language;
  const { daemon } = getHost();
  const plan = new Resource(() => daemon.plan({}));
  void plan.refresh();

  const ids = $derived(new Set(removals.map(({ id }) => id)));
  const rows = $derived.by(() => {
    if (plan.value === undefined) return undefined;
    const found = new Map<string, { name: string; cluster: string; count: number }>();
    for (const { action, instanceId, cluster, service } of plan.value.items) {
      if (action !== 'remove' || !ids.has(instanceId)) continue;
      const name = service?.name ?? '';
      const row = found.get(`${cluster} ${name}`) ?? { name, cluster, count: 0 };
      found.set(`${cluster} ${name}`, { ...row, count: row.count + 1 });
    }
    return [...found.values()].sort((a, b) => b.count - a.count);
  });
</script>

{#if plan.error !== undefined}
  <Failed
    inDialog
    what={t('ui.plan.title')}
    error={plan.error}
    onretry={() => void plan.refresh()}
  />
{:else if rows === undefined}
  <p class="quiet"><Loading text={t('ui.loading.plan')} brief /></p>
{:else if rows.length === 0}
  <p class="quiet">{t('ui.plan.empty')}</p>
{:else}
  <Counts {rows} />
{/if}
