<!-- Shows one page. Most pages are loaded after the first screen, or when they are opened. -->
<script lang="ts" module>
  import type { Component } from 'svelte';
  import { SvelteMap } from 'svelte/reactivity';
  import InstancesPage from './instances/InstancesPage.svelte';
  import { loadPart } from './lib/load-part.ts';
  import type { Page } from './lib/router.svelte.ts';
  import OverviewPage from './overview/OverviewPage.svelte';
  import ServicesPage from './services/ServicesPage.svelte';

  const atOnce = {
    overview: OverviewPage,
    services: ServicesPage,
    instances: InstancesPage,
  };
  const deferred: Readonly<
    Record<Exclude<Page, keyof typeof atOnce>, () => Promise<{ default: Component }>>
  > = {
    'all-sites': () => import('./all-sites/AllSitesPage.svelte'),
    clusters: () => import('./sites/SitesPage.svelte'),
    held: () => import('./removals/RemovalsPage.svelte'),
    move: () => import('./move/MovePage.svelte'),
    activity: () => import('./activity/ActivityPage.svelte'),
    service: () => import('./service/ServicePage.svelte'),
    site: () => import('./site/SitePage.svelte'),
    rules: () => import('./rules/RulesPage.svelte'),
    settings: () => import('./settings/SettingsPage.svelte'),
    diagnostics: () => import('./diagnostics/DiagnosticsPage.svelte'),
    logs: () => import('./logs/LogsPage.svelte'),
    replicas: () => import('./replicas/ReplicasPage.svelte'),
    wizard: () => import('./wizard/WizardPage.svelte'),
  };
  const views = new SvelteMap<string, Component>(Object.entries(atOnce));

  async function load(wanted?: Page): Promise<void> {
    for (const [name, importView] of Object.entries(deferred)) {
      if (name === (wanted ?? name)) views.set(name, (await loadPart(importView())).default);
    }
  }

  // A daemon that has stopped or was updated no longer serves these files. A failure is shown when its page is opened.
  const afterFirstScreenMs = 1_000;
  setTimeout(() => void load().catch(() => undefined), afterFirstScreenMs);
</script>

<script lang="ts">
  import Button from './components/Button.svelte';
  import Notice from './components/Notice.svelte';
  import { describeFailure } from './lib/failure.ts';
  import { stateLabel } from './lib/labels.ts';
  import { language } from './lib/language.svelte.ts';
  import { breadcrumb } from './shell/breadcrumb.svelte.ts';

  const { page }: { page: Page } = $props();
  const { t } = language;
  const View = $derived(views.get(page));

  // The top bar must not keep the name of the page before.
  $effect(() => {
    if (View === undefined) breadcrumb.show('', undefined);
  });
</script>

{#if View !== undefined}
  <View />
{:else}
  {#await load(page) catch error}
    <div>
      <Notice tone="bad" word={stateLabel('error')} {...describeFailure(error, t)}>
        {#snippet actions()}
          <Button onclick={() => location.reload()}>{t('ui.connection.reload')}</Button>
        {/snippet}
      </Notice>
    </div>
  {/await}
{/if}

<style>
  div {
    padding: var(--space-6);
  }
</style>
