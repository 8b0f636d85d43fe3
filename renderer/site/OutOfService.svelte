<!-- Takes the copies of a site out of service, or puts them back. Shows nothing for a site that is connected or has no copies. -->
<script lang="ts">
  import { listOf } from '../../proto/control/held-facts.ts';
  import Button from '../components/Button.svelte';
  import Dialog from '../components/Dialog.svelte';
  import Failed from '../components/Failed.svelte';
  import Loading from '../components/Loading.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { carryOut } from '../lib/order.ts';
  import { Resource } from '../lib/resource.svelte.ts';

  const { site, size = 'normal' }: { site: string; size?: 'low' | 'normal' } = $props();
  const { t } = language;
  const { daemon } = getHost();
  const peer = $derived(daemonState.state?.peers?.peers.find(({ cluster }) => cluster === site));
  const isOffered = $derived(peer !== undefined && peer.link !== 'connected' && peer.copies > 0);
  const isOut = $derived(peer?.quarantined === true);
  const plan = new Resource(() => daemon.quarantine({ cluster: site, action: 'plan' }));
  let isAsking = $state(false);

  $effect(() => {
    if (!isOffered) isAsking = false;
  });

  function ask(): void {
    plan.clear();
    void plan.refresh();
    isAsking = true;
  }

  function send(action: 'start' | 'end'): void {
    isAsking = false;
    void carryOut(daemon.quarantine({ cluster: site, action }), t, ({ copies, unlisted }) =>
      action === 'end' && unlisted > 0
        ? t('quarantine.unlisted', { count: unlisted, site })
        : t('quarantine.outcome', { action, site, copies }),
    );
  }
</script>

{#if isOffered}
  <Button does="quarantine" {size} onclick={() => (isOut ? send('end') : ask())}>
    {isOut ? t('quarantine.end') : `${t('quarantine.start')} …`}<span class="spoken"> {site}</span>
  </Button>
{/if}

{#if isAsking}
  <Dialog
    title={t('quarantine.title', { site })}
    verb={t('quarantine.start')}
    danger
    blocked={plan.value === undefined}
    onconfirm={() => send('start')}
    oncancel={() => (isAsking = false)}
  >
    {#if plan.error !== undefined}
      <Failed inDialog what={t('ui.page.services')} error={plan.error} onretry={ask} />
    {:else if plan.value === undefined}
      <Loading text={t('ui.loading.services')} brief />
    {:else}
      {@const { copies, losing, unlisted } = plan.value}
      <p>{t('quarantine.outcome', { action: 'plan', site, copies })}</p>
      <p class="note" data-tone={losing.length > 0 ? 'bad' : undefined}>
        {t('quarantine.losing', { count: losing.length, names: listOf(losing, t) })}
      </p>
      {#if unlisted > 0}<p class="second">
          {t('quarantine.unlisted', { count: unlisted, site })}
        </p>{/if}
    {/if}
  </Dialog>
{/if}
