<!-- What a change of calls does at one site. -->
<script lang="ts">
  import type { ResponseOf } from '../../proto/control/requests.ts';
  import { language } from '../lib/language.svelte.ts';

  const { plan }: { plan: ResponseOf<'planCalls'> } = $props();
  const { t } = language;
  const { services, serveAdded, serveRemoved, endedCalls, skipped, namesSites } = $derived(plan);
</script>

{#snippet codes(entries: readonly string[])}
  {#each entries as entry, index (index)}<code>{entry}</code>{/each}
{/snippet}

{#if endedCalls > 0}
  <p class="note" data-tone="warn">{t('cli.calls.ends', { count: endedCalls })}</p>
{/if}
{#if plan.loopback.length > 0}
  <p class="note" data-tone="warn">{t('cli.calls.loopback', { list: plan.loopback.join(', ') })}</p>
{/if}
{#if plan.missingPorts > 0}
  <p class="note" data-tone="warn">{t('cli.calls.missing-ports', { count: plan.missingPorts })}</p>
{/if}
{#if namesSites}<p class="note">{t('cli.calls.names-sites')}</p>{/if}
{#if skipped.length > 0}<p class="note" data-tone="warn">
    {t('cli.calls.skipped', { list: skipped.join(', ') })}
  </p>{/if}
{#if services.length > 0}
  <h3>{t('ui.page.services')}</h3>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex (the keyboard has to scroll a long list) -->
  <dl class="pairs" tabindex="0">
    {#each services as { title, instances, addresses, refusedAddresses }, index (index)}
      <dt>{title}</dt>
      <dd>
        {#if addresses.length + refusedAddresses.length === 0}
          {t('impact.instances', { count: instances })}
        {/if}
        <p class="codes">{@render codes(addresses)}</p>
        {#if refusedAddresses.length > 0}
          <p class="codes toned" data-tone="warn">
            {t('ui.calls.not-dialled')}
            {@render codes(refusedAddresses)}
          </p>
        {/if}
      </dd>
    {/each}
  </dl>
{/if}
{#each [serveAdded, serveRemoved] as entries, index (index)}
  {#if entries.length > 0}
    <h3>{t('ui.calls.serve', { added: index === 0 })}</h3>
    <p class="codes">{@render codes(entries)}</p>
  {/if}
{/each}

<style>
  dl.pairs dt {
    color: var(--text);
    overflow-wrap: anywhere;
  }
  .codes {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    column-gap: var(--space-4);
  }
</style>
