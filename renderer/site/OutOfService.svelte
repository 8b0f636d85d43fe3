<!-- Takes the copies of a site out of service, or puts them back. Shows nothing for a site that is connected or has no copies. -->
<script lang="ts">
  import { quarantine } from '../../proto/actions/quarantine.ts';
  import ActionDialog from '../actions/ActionDialog.svelte';
  import { perform } from '../actions/sites.ts';
  import Button from '../components/Button.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';

  const { site, size = 'normal' }: { site: string; size?: 'low' | 'normal' } = $props();
  const { t } = language;
  const { daemon } = getHost();
  const peer = $derived(daemonState.state?.peers?.peers.find(({ cluster }) => cluster === site));
  const isOffered = $derived(peer !== undefined && peer.link !== 'connected' && peer.copies > 0);
  const isOut = $derived(peer?.quarantined === true);
  let isAsking = $state(false);

  $effect(() => {
    if (!isOffered) isAsking = false;
  });
</script>

{#if isOffered}
  <Button
    does="quarantine"
    {size}
    onclick={() => (isOut ? void perform(quarantine(site, 'end'), daemon) : (isAsking = true))}
  >
    {isOut ? t('quarantine.end') : `${t('quarantine.start')} …`}<span class="spoken"> {site}</span>
  </Button>
{/if}

{#if isAsking}
  <ActionDialog action={quarantine(site, 'start')} onclose={() => (isAsking = false)} />
{/if}
