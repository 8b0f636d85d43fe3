<!-- Removes everything that came from a site that is gone. Shows the plan first, and asks for the name. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import Counts from '../components/Counts.svelte';
  import Dialog from '../components/Dialog.svelte';
  import Failed from '../components/Failed.svelte';
  import Loading from '../components/Loading.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { carryOut } from '../lib/order.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { router } from '../lib/router.svelte.ts';

  const props: { site: string; onclose: () => void } = $props();
  const site = untrack(() => props.site);
  const { t } = language;
  const { daemon } = getHost();
  /** Services listed by name. The rest is only counted, to keep the dialog short. */
  const named = 8;
  let busy = $state(false);
  const plan = new Resource(() => daemon.retire({ cluster: site, action: 'plan' }));
  void plan.refresh();
  const services = $derived(plan.value?.services.toSorted((a, b) => b.copies - a.copies) ?? []);

  async function retire(): Promise<void> {
    busy = true;
    const order = daemon.retire({ cluster: site, action: 'close' });
    if (await carryOut(order, t, () => t('ui.site.retire.done', { site }))) router.go('clusters');
    busy = false;
  }
</script>

<Dialog
  title={t('ui.site.retire.title', { site })}
  verb={t('ui.site.retire.do')}
  danger
  {busy}
  blocked={plan.value === undefined}
  typed={site}
  typedLabel={t('ui.clusters.leave-type', { node: site })}
  onconfirm={() => void retire()}
  oncancel={props.onclose}
>
  {#if plan.error !== undefined}
    <Failed
      inDialog
      what={t('ui.page.services')}
      error={plan.error}
      onretry={() => void plan.refresh()}
    />
  {:else if plan.value === undefined}
    <Loading text={t('ui.site.retire.planning')} brief />
  {:else}
    <p>
      {services.length === 0
        ? t('cli.say.closing-none', { what: site })
        : t('cli.say.closing-plan', {
            what: site,
            copies: plan.value.copies,
            services: services.length,
            removed: services.filter(({ removed }) => removed).length,
          })}
    </p>
    <Counts
      rows={services
        .slice(0, named)
        .map(({ key, copies }) => ({ name: `${key?.name} ${key?.version}`, count: copies }))}
    />
    {#if services.length > named}
      <p class="quiet">{t('ui.expel.more', { count: services.length - named })}</p>
    {/if}
    <p>{t('ui.site.retire.about')}</p>
  {/if}
</Dialog>
