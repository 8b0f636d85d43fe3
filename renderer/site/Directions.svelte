<!-- What crosses from a site to this one, and from this one to that site. -->
<script lang="ts">
  import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
  import type { SiteState } from '../../proto/status/site-state.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import Sign from '../components/Sign.svelte';
  import { countedHere } from '../lib/counted-here.ts';
  import { clock } from '../lib/daemon-state.svelte.ts';
  import { stateLabel } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import { detailRows, directionCells, mainRows } from './direction-rows.ts';

  const { site, current }: { site: SiteState; current: State } = $props();
  const { t } = language;
  let isDetailed = $state(false);
  const own = $derived(current.identity?.cluster ?? '');
  const columns = $derived(
    [true, false].map((isInward) => {
      const [from, to] = isInward ? [site.name, own] : [own, site.name];
      const link = current.links?.links.find((one) => one.from === from && one.to === to);
      const facts = {
        link: isInward && link ? { ...link, instances: countedHere(link.instances) } : link,
        direction: isInward ? site.inward : site.outward,
        peer: isInward ? site.peer : undefined,
        exportRevision: current.figures?.exportRevision ?? 0,
        nowMs: clock.daemonMs,
      };
      return { title: `${from} → ${to}`, cells: directionCells(facts, t, language.locale) };
    }),
  );
  const rows = $derived([
    ...mainRows,
    ...detailRows.filter((row) => isDetailed && columns.some(({ cells }) => row in cells)),
  ]);
</script>

<Card>
  <table>
    <thead>
      <tr>
        <th scope="col"><h2>{t('ui.site.directions')}</h2></th>
        {#each columns as { title }, index (index)}
          <th scope="col" class="truncate" {title}>{title}</th>
        {/each}
      </tr>
    </thead>
    <tbody>
      {#each rows as row (row)}
        <tr>
          <th scope="row" class="quiet">{t(`ui.site.row.${row}`)}</th>
          {#each columns as { cells }, index (index)}
            {@const cell = cells[row]}
            <td class="words">
              {#if cell === undefined}
                <span class="quiet" aria-hidden="true" title={stateLabel('unknown')}>–</span>
                <span class="spoken">{stateLabel('unknown')}</span>
              {:else if cell.route !== undefined}
                <a href={formatRoute(cell.route)}>{cell.text}</a>
              {:else}
                <span class="row tight cell">
                  {#if cell.tone !== undefined}<Sign tone={cell.tone} />{/if}
                  {cell.text}
                  {#if cell.note !== undefined}<span class="small quiet num">{cell.note}</span>{/if}
                </span>
              {/if}
            </td>
          {/each}
        </tr>
      {/each}
    </tbody>
  </table>
  {#snippet footer()}
    <Button kind="quiet" size="low" onclick={() => (isDetailed = !isDetailed)}>
      {t(isDetailed ? 'ui.site.fewer' : 'ui.site.more')}
    </Button>
  {/snippet}
</Card>

<style>
  table {
    table-layout: fixed;
  }
  thead th {
    height: 40px;
  }
  h2 {
    color: var(--text);
  }
  tbody th {
    font-weight: 400;
  }
  .cell {
    flex-wrap: wrap;
    row-gap: 0;
  }
</style>
