<!-- On the overview, whose verdict is about one site: the other managed sites that report a problem of their own. -->
<script lang="ts">
  import { judgeFleet } from '../../proto/status/fleet.ts';
  import Button from '../components/Button.svelte';
  import Notice from '../components/Notice.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { target } from '../lib/target.ts';
  import { stateText } from '../topology/site-words.ts';
  import { fleet } from './fleet.svelte.ts';

  const { t } = language;
  const sites = $derived(
    fleet.sites.filter(({ isOwn, standing }) => !isOwn && standing === 'troubled'),
  );
  const worst = $derived(sites[0]);
</script>

{#if worst !== undefined && target === undefined}
  <Notice
    tone={judgeFleet(sites).tone}
    word={t('ui.app.needs-you')}
    text={t('ui.fleet.elsewhere', { count: sites.length })}
    remedy={t('ui.fleet.own-report', { site: worst.name, verdict: stateText(worst) })}
  >
    {#snippet actions()}<Button href="#/all-sites">{t('ui.page.all-sites')}</Button>{/snippet}
  </Notice>
{/if}
