<!-- Requests, cancels, allows or revokes the calls with one site. The daemon only applies the plan that is shown. -->
<script lang="ts">
  import Dialog from '../components/Dialog.svelte';
  import Failed from '../components/Failed.svelte';
  import Loading from '../components/Loading.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { toasts } from '../lib/toasts.svelte.ts';
  import { applyChange } from '../settings/apply-change.ts';
  import { changeWatch } from '../settings/change-watch.svelte.ts';
  import type { CallsAction } from './view.ts';

  interface Props {
    action: CallsAction;
    site: string;
    onclose: () => void;
  }
  const { action, site, onclose }: Props = $props();
  const { t } = language;
  const { daemon } = getHost();
  let busy = $state(false);
  const change = $derived({ action, site, services: [], serve: [] });
  const plan = new Resource(() => daemon.planCalls(change));
  void plan.refresh();

  async function apply(): Promise<void> {
    busy = true;
    const request = daemon.changeCalls({ change, expectedVersion: plan.value?.version ?? '' });
    const isDone = await applyChange(request);
    if (isDone && action === 'request') {
      // The watch would report the wait for consent as damage.
      changeWatch.end();
      toasts.done(t('ui.calls.sent', { site }));
    }
    if (isDone) onclose();
    else await plan.refresh();
    busy = false;
  }
</script>

{#snippet codes(entries: readonly string[])}
  {#each entries as entry, index (index)}<code>{entry}</code>{/each}
{/snippet}

<Dialog
  title={t('ui.calls.change', { action, site })}
  verb={t('ui.calls.verb', { action })}
  danger={action === 'cancel' || action === 'revoke'}
  blocked={plan.error !== undefined || plan.value?.changes !== true}
  {busy}
  onconfirm={() => void apply()}
  oncancel={onclose}
>
  {#if plan.error !== undefined}
    <Failed
      inDialog
      what={t('ui.rules.what-plan')}
      error={plan.error}
      onretry={() => void plan.refresh()}
    />
  {:else if plan.value === undefined}
    <Loading text={t('ui.rules.planning')} brief />
  {:else}
    {@const { changes, services, serveAdded, serveRemoved, endedCalls, skipped, namesSites } =
      plan.value}
    <p>{changes ? t('ui.calls.about', { action, site }) : t('cli.calls.unchanged', { site })}</p>
    {#if endedCalls > 0}
      <p class="note" data-tone="warn">{t('cli.calls.ends', { count: endedCalls })}</p>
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
  {/if}
</Dialog>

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
