<!-- The figures, and below them the topology as a picture or as a table. -->
<script lang="ts">
  import Plus from '@lucide/svelte/icons/plus';
  import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
  import {
    hasProblem,
    ownSyncers,
    worstFirst,
    type SiteState,
  } from '../../proto/status/site-state.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import { keeping } from '../lib/keep-equal.ts';
  import { language } from '../lib/language.svelte.ts';
  import { router } from '../lib/router.svelte.ts';
  import { computeLayout } from '../topology/layout.ts';
  import Legend from '../topology/Legend.svelte';
  import { minWidth } from '../topology/placement.ts';
  import Topology from '../topology/Topology.svelte';
  import TopologyTable from '../topology/TopologyTable.svelte';
  import TopologyTitle from '../topology/TopologyTitle.svelte';
  import Figures from './Figures.svelte';

  interface Props {
    pool: State;
    sites: readonly SiteState[];
    isOutdated: boolean;
    /** Whether the verdict has the filled button of the page. */
    hasMainAction: boolean;
    oninvite: () => void;
  }
  const { pool, sites, isOutdated, hasMainAction, oninvite }: Props = $props();
  const { t } = language;
  let windowWidth = $state(innerWidth);
  let width = $state(0);
  const isNarrow = $derived(windowWidth < 900);
  const isTable = $derived(isNarrow || router.get('view') === 'table');
  // Times change with every heartbeat, and the picture shows none. Without them, most sites stay the same.
  const timeless = {
    lastHeardMs: undefined,
    provenEqualMs: undefined,
    clockOffsetMs: undefined,
    roundTripMs: undefined,
    lag: undefined,
  };
  const drawn = $derived.by(
    keeping(() =>
      sites.map((site) => ({ ...site, peer: site.peer && { ...site.peer, ...timeless } })),
    ),
  );
  // Figures change with every heartbeat, but places only with these.
  const places = $derived.by(
    keeping(() => ({
      sites: sites.map(({ name, relay }) => ({ name, relay })),
      unhealthy: isOutdated ? [] : worstFirst(sites.filter(hasProblem)).map(({ name }) => name),
      hasReplicas: pool.identity?.oneMayFail !== undefined,
    })),
  );
  const mapping = $derived.by(() => {
    const { addresses = [], current = false } = pool.identity?.mappingEtcd ?? {};
    const inEtcd = addresses.length === 0 ? 'own' : 'etcd';
    if (pool.identity?.mappingEtcd === undefined)
      return places.hasReplicas ? '' : t('ui.topology.mapping', { where: 'sqlite', addresses: '' });
    return t('ui.topology.mapping', {
      where: current ? inEtcd : 'waiting',
      addresses: addresses.join(', '),
    });
  });
  const layout = $derived(computeLayout({ ...places, width: Math.max(minWidth, width) }));
</script>

<svelte:window bind:innerWidth={windowWidth} />

{#snippet invitation()}
  <Button does="invite" kind={hasMainAction ? 'plain' : 'main'} icon={Plus} onclick={oninvite}>
    {t('ui.overview.invite')}
  </Button>
  <Button
    does="applyConfig"
    kind="quiet"
    size="low"
    onclick={() => router.go('wizard', { step: 'pool' })}
  >
    <span class="link">{t('ui.overview.join')}</span>
  </Button>
{/snippet}

{#snippet footer()}
  {#if !isTable}
    <Legend
      own={pool.identity?.cluster ?? ''}
      ownSyncers={ownSyncers(pool)}
      sites={drawn}
      kind={layout.kind}
    />
  {/if}
  <button
    class="link switch medium end"
    type="button"
    onclick={() => router.refine({ view: isTable ? '' : 'table' })}
  >
    {t(isTable ? 'ui.topology.as-picture' : 'ui.topology.as-table')}
  </button>
{/snippet}

<TopologyTitle note={isOutdated ? '' : mapping} />
<Card {...isNarrow ? {} : { footer }}>
  <div bind:clientWidth={width}>
    <Figures state={pool} {sites} {isOutdated} />
    {#if isTable}
      <TopologyTable state={pool} {sites} {isOutdated} />
      {#if sites.length === 0}<div class="vacancy tools">{@render invitation()}</div>{/if}
    {:else if width > 0}
      <Topology state={pool} sites={drawn} {layout} {isOutdated} {invitation} />
    {/if}
  </div>
</Card>

<style>
  .link {
    color: var(--accent);
  }
  .switch {
    min-height: 24px;
    padding: 0;
    border: 0;
    background: none;
    cursor: pointer;
  }
  .switch:hover {
    text-decoration: underline;
  }
  .vacancy {
    justify-content: center;
    padding: var(--space-6);
    border-top: 1px solid var(--line);
  }
</style>
