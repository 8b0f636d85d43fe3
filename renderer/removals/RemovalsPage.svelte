<!-- Removals that wait for a decision, with their reasons and effects. -->
<script lang="ts">
  import { dependOn } from '../lib/depend-on.ts';
  import type { CountResponse, HeldRemoval } from '../../proto/gen/syncer/control/v1/control.ts';
  import Button from '../components/Button.svelte';
  import Failed from '../components/Failed.svelte';
  import FilterBox from '../components/FilterBox.svelte';
  import Page from '../components/Page.svelte';
  import SiteChoice from '../components/SiteChoice.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { carryOut } from '../lib/order.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { router } from '../lib/router.svelte.ts';
  import { reasonText, stateLabel } from '../lib/labels.ts';
  import ApproveDialog from './ApproveDialog.svelte';
  import HeldList from './HeldList.svelte';
  import Loading from '../components/Loading.svelte';
  import PlanDialog from './PlanDialog.svelte';

  const { t } = language;
  const { daemon } = getHost();
  const held = new Resource(() => daemon.held({ cluster: '' }));
  const hourMs = 3_600_000;
  const keepFor = [
    { id: 'hour', durationMs: hourMs },
    { id: 'day', durationMs: 24 * hourMs },
    { id: 'named', durationMs: undefined },
  ] as const;

  let chosen = $state.raw<ReadonlySet<string>>(new Set());
  let asking = $state<'approve' | 'plan' | undefined>();
  /** The removals in the open dialog. */
  let about = $state.raw<readonly HeldRemoval[]>([]);

  const cluster = $derived(router.get('cluster'));
  const text = $derived(router.get('text'));
  const all = $derived(held.value?.held ?? []);
  const waiting = $derived(all.filter(({ decision }) => decision === 'waiting'));
  const shown = $derived(all.filter((removal) => matches(removal, cluster, text.toLowerCase())));
  /** What is chosen and still there. */
  const selected = $derived(shown.filter(({ id }) => chosen.has(id)));
  /** Copies that a person keeps are not removed with the others. */
  const removable = $derived(selected.filter(({ decision }) => decision === 'waiting'));
  const isKnown = $derived(daemonState.connection.state === 'connected');

  $effect(() => {
    dependOn(daemonState.pulse);
    void held.refresh();
  });

  function matches(removal: HeldRemoval, of: string, part: string): boolean {
    if (of !== '' && removal.cluster !== of) return false;
    return [
      removal.service,
      removal.endpoint,
      removal.originServiceId,
      removal.originInstanceId,
      removal.id,
      reasonText(removal.reason),
    ].some((field) => field.toLowerCase().includes(part));
  }

  /** A request has a limit, and a large site may have more copies. */
  const maxIds = 10_000;

  /** Decides about all of them, and returns how many were still undecided. */
  async function decide(
    some: readonly HeldRemoval[],
    order: (selection: { ids: string[] }) => Promise<CountResponse>,
  ): Promise<CountResponse> {
    let count = 0;
    for (let from = 0; from < some.length; from += maxIds) {
      const ids = some.slice(from, from + maxIds).map(({ id }) => id);
      count += (await order({ ids })).count;
    }
    return { count };
  }

  function ask(what: 'approve' | 'plan', some: readonly HeldRemoval[]): void {
    about = some;
    asking = what;
  }

  async function keep(some: readonly HeldRemoval[], durationMs?: number): Promise<void> {
    const untilMs =
      durationMs === undefined ? undefined : Date.now() + daemonState.offsetMs + durationMs;
    const order = decide(some, (selection) =>
      daemon.keep({ selection, ...(untilMs === undefined ? {} : { untilMs }) }),
    );
    const done = await carryOut(order, t, ({ count }) => t('ui.held.kept', { count }));
    if (done) await settled();
  }

  async function approve(): Promise<void> {
    asking = undefined;
    const order = decide(about, (selection) => daemon.approve({ selection }));
    const done = await carryOut(order, t, ({ count }) => t('ui.held.approved', { count }));
    if (done) await settled();
  }

  async function settled(): Promise<void> {
    chosen = new Set();
    await held.refresh();
  }
</script>

<Page title={t('ui.page.held')}>
  {#snippet sentence()}
    <p>
      {#if held.value === undefined}
        <Loading text={t('ui.loading.held')} error={held.error} brief />
      {:else if waiting.length === 0}
        <StateBadge
          tone={isKnown ? 'good' : 'unknown'}
          word={stateLabel(isKnown ? 'ok' : 'unknown')}
          compact
        />
        {t('ui.held.none')}
      {:else}
        <StateBadge tone="warn" word={stateLabel('held')} compact />
        {t('ui.held.waiting', {
          count: waiting.length,
          clusters: [...new Set(waiting.map((removal) => removal.cluster))].join(
            t('ui.app.list-separator'),
          ),
        })}
      {/if}
    </p>
  {/snippet}

  {#if held.error !== undefined && daemonState.connection.state === 'connected'}
    <Failed
      what={t('ui.page.held')}
      error={held.error}
      shownSinceMs={held.loadedMs}
      onretry={() => void held.refresh()}
    />
  {/if}

  {#if held.value !== undefined && all.length === 0}
    <p class="quiet about">{t('ui.empty.held')}</p>
  {:else if all.length > 0}
    <div class="tools">
      <FilterBox
        value={text}
        label={t('ui.held.filter')}
        onchange={(value: string) => router.refine({ text: value })}
      />
      <SiteChoice names={[...new Set(all.map((removal) => removal.cluster))].sort()} />
    </div>
    {#if selected.length > 0}
      <div class="tools" role="group" aria-label={t('ui.held.decide')}>
        <span class="chosen">{t('ui.held.chosen', { count: selected.length })}</span>
        {#each keepFor as { id, durationMs } (id)}
          <Button does="keep" onclick={() => void keep(selected, durationMs)}
            >{t(`ui.held.keep.${id}`)}</Button
          >
        {/each}
        {#if removable.length > 0}
          <Button onclick={() => ask('plan', removable)}>{t('ui.held.show-plan')}</Button>
          <Button does="approve" kind="danger" onclick={() => ask('approve', removable)}
            >{t('ui.held.approve')}</Button
          >
        {/if}
      </div>
    {/if}
    {#if shown.length === 0}
      <p class="quiet">{t('ui.empty.filtered')}</p>
    {:else}
      <HeldList
        removals={shown}
        {chosen}
        onchoose={(ids: ReadonlySet<string>) => (chosen = ids)}
        onkeep={(some: readonly HeldRemoval[]) => void keep(some)}
        onremove={(some: readonly HeldRemoval[]) => ask('approve', some)}
      />
    {/if}
  {/if}
</Page>

{#if asking === 'approve'}
  <ApproveDialog
    removals={about}
    onconfirm={() => void approve()}
    oncancel={() => (asking = undefined)}
  />
{:else if asking === 'plan'}
  <PlanDialog removals={about} onclose={() => (asking = undefined)} />
{/if}

<style>
  .about {
    max-width: 72ch;
  }
  .chosen {
    min-width: 64px;
  }
</style>
