<!-- The topology as tables: for screen readers, and for copying. -->
<script lang="ts">
  import type { Topology } from '../../proto/gen/syncer/control/v1/control.ts';
  import { plainReason } from '../../proto/system-reason.ts';
  import StateBadge from '../components/StateBadge.svelte';
  import Time from '../components/Time.svelte';
  import { formatCount, formatLag } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import { registryLabel, stateLabel } from '../lib/labels.ts';
  import { inOrder, linkStyleOf, toneOfStyle } from './view.ts';

  interface Props {
    topology: Topology;
    stale: boolean;
  }
  const { topology, stale }: Props = $props();
  const { t } = language;

  /** Those of this site lead to pages of their own. */
  const rows = $derived([
    ...topology.links.map((link) => ({ link, isOurs: true })),
    ...(topology.between?.links ?? []).map((link) => ({ link, isOurs: false })),
  ]);

  const count = (value: number | undefined): string =>
    value === undefined ? stateLabel('unknown') : formatCount(value, language.locale);
</script>

<div class="scroll-x">
  <table>
    <caption class="spoken">{t('ui.topology.clusters')}</caption>
    <thead>
      <tr>
        <th scope="col">{t('ui.column.cluster')}</th>
        <th scope="col" class="wide">{t('ui.column.registry')}</th>
        <th scope="col">{t('ui.column.replicas')}</th>
        <th scope="col" class="numeric wide">{t('ui.column.services')}</th>
        <th scope="col" class="numeric">{t('ui.column.instances')}</th>
      </tr>
    </thead>
    <tbody>
      {#each inOrder(topology.clusters) as cluster (cluster.name)}
        <tr>
          <th scope="row">
            <a href={formatRoute({ page: 'clusters', query: { cluster: cluster.name } })}
              >{cluster.name}</a
            >
          </th>
          <td class="wide"
            >{cluster.registryKind === undefined
              ? stateLabel('unknown')
              : registryLabel(cluster.registryKind)}</td
          >
          <td class="words">
            {cluster.replicas
              .map(({ node, status, leader }) =>
                t('ui.topology.replica', {
                  node,
                  status: stateLabel(stale ? 'unknown' : status),
                  leader: leader === true ? 'yes' : 'no',
                }),
              )
              .join(t('ui.app.list-separator'))}
          </td>
          <td class="numeric wide">{count(cluster.services)}</td>
          <td class="numeric">{count(cluster.instances)}</td>
        </tr>
      {/each}
    </tbody>
  </table>
</div>
{#if rows.length > 0}
  <div class="scroll-x">
    <table>
      <caption class="spoken">{t('ui.topology.links')}</caption>
      <thead>
        <tr>
          <th scope="col">{t('ui.column.link')}</th>
          <th scope="col">{t('ui.column.state')}</th>
          <th scope="col" class="numeric">{t('ui.column.p50')}</th>
          <th scope="col" class="numeric ample">{t('ui.column.p99')}</th>
          <th scope="col" class="numeric ample">{t('ui.column.worst')}</th>
          <th scope="col" class="numeric wide">{t('ui.column.instances')}</th>
          <th scope="col" class="wide">{t('ui.column.since')}</th>
          <th scope="col">{t('ui.column.reason')}</th>
        </tr>
      </thead>
      <tbody>
        {#each rows as { link, isOurs } (`${link.from}>${link.to}`)}
          {@const look = stale ? 'unknown' : linkStyleOf(link)}
          {@const delay = (ms: number | undefined, errorMs: number | undefined) =>
            ms === undefined || look !== 'measured' ? '–' : formatLag(ms, errorMs, language.locale)}
          <tr>
            <th scope="row">
              {#if isOurs}
                <a href={formatRoute({ page: 'link', query: { from: link.from, to: link.to } })}
                  >{link.from} → {link.to}</a
                >
              {:else}
                {link.from} → {link.to}
              {/if}
            </th>
            <td>
              <StateBadge
                tone={toneOfStyle(look)}
                word={stateLabel(stale ? 'unknown' : link.state)}
              />
            </td>
            <td class="numeric">{delay(link.lag?.p50Ms, link.lag?.p50ErrorMs)}</td>
            <td class="numeric ample">{delay(link.lag?.p99Ms, link.lag?.p99ErrorMs)}</td>
            <td class="numeric ample">{delay(link.lag?.worstMs, link.lag?.worstErrorMs)}</td>
            <td class="numeric wide"
              >{link.instances === undefined ? '–' : count(link.instances)}</td
            >
            <td class="wide"><Time timeMs={link.sinceMs} as="age" brief /></td>
            <td class="words">{plainReason(link.reason, t)}</td>
          </tr>
        {/each}
      </tbody>
    </table>
  </div>
{/if}
