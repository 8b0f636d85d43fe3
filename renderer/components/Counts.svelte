<!-- Numbers of instances by service and cluster. Long names wrap, so that the numbers stay visible. -->
<script lang="ts">
  import { formatCount } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';

  interface Row {
    readonly name: string;
    /** Absent if all rows belong to one cluster that is named beside the table. */
    readonly cluster?: string;
    readonly count: number;
  }
  const { rows }: { rows: readonly Row[] } = $props();
  const { t } = language;
  const hasSites = $derived(rows.some(({ cluster }) => cluster !== undefined));
</script>

<table>
  <thead>
    <tr>
      <th scope="col">{t('ui.column.service')}</th>
      {#if hasSites}<th scope="col">{t('ui.column.cluster')}</th>{/if}
      <th scope="col" class="numeric">{t('ui.column.instances')}</th>
    </tr>
  </thead>
  <tbody>
    {#each rows as { name, cluster = '', count }, index (index)}
      <tr>
        <td class="name">{name}</td>
        {#if hasSites}<td class="name">{cluster}</td>{/if}
        <td class="numeric">{formatCount(count, language.locale)}</td>
      </tr>
    {/each}
  </tbody>
</table>

<style>
  .name {
    min-width: 7em;
    white-space: normal;
    overflow-wrap: anywhere;
  }
</style>
