<!-- On the page about another site: what that site says of itself, if this machine manages it. -->
<script lang="ts">
  import { routeAt } from '../../proto/status/fleet-incidents.ts';
  import { renderText } from '../../proto/status/health.ts';
  import Button from '../components/Button.svelte';
  import Notice from '../components/Notice.svelte';
  import { clock } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { stateText } from '../topology/site-words.ts';
  import { fleet } from './fleet.svelte.ts';

  const { name }: { name: string } = $props();
  const { t } = language;
  const site = $derived(fleet.get(name));
  const detail = $derived(site?.managed?.report?.verdict?.detail ?? []);
</script>

{#if site?.managed !== undefined && site.standing !== 'well'}
  <Notice
    tone={site.tone}
    word={t('ui.column.state')}
    text={t('ui.fleet.own-report', { site: name, verdict: stateText(site) })}
    remedy={detail.map((text) => renderText(text, t, clock.daemonMs)).join(' ')}
  >
    {#snippet actions()}
      {#if site.managed?.connected === true}<Button href="#/{routeAt(site)}">
          {t('ui.fleet.open', { site: name })}
        </Button>{/if}
    {/snippet}
  </Notice>
{/if}
