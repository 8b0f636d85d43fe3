<!-- What the registry here has lost, by service. -->
<script lang="ts">
  import type { MissingService } from '../../proto/gen/syncer/control/v1/held.ts';
  import SortButton from '../components/table/SortButton.svelte';
  import { sorted } from '../components/table/sorting.ts';
  import StateBadge from '../components/StateBadge.svelte';
  import { formatCount } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';

  const { services }: { services: readonly MissingService[] } = $props();
  const { t } = language;
  const rows = $derived(
    sorted(
      services,
      {
        service: ({ name }) => name,
        missing: ({ missing }) => missing,
        listed: ({ listed }) => listed,
      },
      'missing',
    ),
  );
</script>

{#if services.length > 0}
  <table aria-label={t('ui.held.missing.title')}>
    <thead>
      <tr>
        <th scope="col">
          <SortButton by="service" list="missing" text={t('ui.column.service')} />
        </th>
        <th scope="col" class="numeric">
          <SortButton by="missing" list="missing" text={t('ui.held.missing.missing')} />
        </th>
        <th scope="col" class="numeric">
          <SortButton by="listed" list="missing" text={t('ui.held.missing.listed')} />
        </th>
      </tr>
    </thead>
    <tbody>
      {#each rows as { name, missing, listed }, index (index)}
        <tr>
          <td class="name">{name}</td>
          <td class="numeric">{formatCount(missing, language.locale)}</td>
          <td class="numeric">
            {#if listed === 0}
              <StateBadge tone="bad" word={t('ui.held.missing.none')} />
            {:else}
              {formatCount(listed, language.locale)}
            {/if}
          </td>
        </tr>
      {/each}
    </tbody>
  </table>
{/if}

<style>
  .name {
    white-space: normal;
    overflow-wrap: anywhere;
  }
</style>
