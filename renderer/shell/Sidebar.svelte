<!-- The navigation, with this site below it, or above it if there is a choice. Narrow windows show only the icons. -->
<script lang="ts">
  import LayoutGrid from '@lucide/svelte/icons/layout-grid';
  import mark from '../icon.svg';
  import type { Tone } from '../components/tone.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { formatCount } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute, router, type MainPage } from '../lib/router.svelte.ts';
  import { keyOf } from '../lib/shortcuts.ts';
  import { unsaved } from '../lib/unsaved.svelte.ts';
  import { breadcrumb } from './breadcrumb.svelte.ts';
  import { firstMaintenancePage, hasAllSites, offeredPages, pageIcons } from './navigation.ts';
  import SidebarFooter from './SidebarFooter.svelte';
  import { isManaging } from '../manage/names.ts';
  import SiteSwitcher from '../manage/SiteSwitcher.svelte';

  const { t } = language;
  const figures = $derived(
    daemonState.connection.state === 'connected' ? daemonState.state?.figures : undefined,
  );
  const current = $derived(breadcrumb.parent ?? router.route.page);

  interface Tag {
    readonly text: string;
    readonly tone: Tone;
  }
  const count = (value: number | undefined, tone: Tone): Tag | undefined =>
    value === undefined || value === 0
      ? undefined
      : { text: formatCount(value, language.locale), tone };
  const tags = $derived<Partial<Record<MainPage, Tag | undefined>>>({
    services: count(figures?.servicesDown, 'bad'),
    rules: unsaved.rules ? { text: t('ui.rules.draft'), tone: 'busy' } : undefined,
    held: count(figures?.held, 'held'),
  });
</script>

<nav aria-label={t('ui.app.pages')}>
  <div class="brand row">
    <img src={mark} width="28" height="28" alt="" />
    <div class="label">
      <b>{t('ui.app.short-name')}</b>
      <span class="quiet">{t('ui.app.family')}</span>
    </div>
  </div>
  {#if isManaging()}<SiteSwitcher />{/if}
  <ul>
    {#if hasAllSites()}
      <li class="all">
        <a
          class="row"
          href="#/all-sites"
          aria-current={current === 'all-sites' ? 'page' : undefined}
          title={t('ui.page.all-sites')}
        >
          <LayoutGrid size={16} strokeWidth={1.8} />
          <span class="label truncate">{t('ui.page.all-sites')}</span>
        </a>
      </li>
    {/if}
    {#each offeredPages() as page (page)}
      {@const Icon = pageIcons[page]}
      {@const tag = tags[page]}
      {@const name = t(`ui.page.${page}`)}
      {@const key = keyOf(page)}
      <li>
        {#if page === firstMaintenancePage}
          <div class="group small medium quiet">
            <span class="label">{t('ui.app.maintain')}</span>
          </div>
        {/if}
        <a
          class="row"
          href={formatRoute({ page, query: {} })}
          aria-current={current === page ? 'page' : undefined}
          title={key === undefined ? name : t('ui.app.page-key', { page: name, key })}
        >
          <Icon size={16} strokeWidth={1.8} />
          <span class="label truncate">{name}</span>
          {#if tag !== undefined}
            <span class="tag end" data-tone={tag.tone}><span class="label">{tag.text}</span></span>
          {/if}
        </a>
      </li>
    {/each}
  </ul>
  <SidebarFooter />
</nav>

<style>
  nav {
    position: relative;
    display: flex;
    flex-direction: column;
    overflow: hidden auto;
    padding: 0 var(--space-3);
  }
  .brand {
    flex: none;
    gap: 9px;
    height: 46px;
    margin-bottom: 10px;
    padding: 0 2px;
  }
  .brand b {
    display: block;
    font: var(--type-heading);
    line-height: 16px;
  }
  .brand span {
    display: block;
    font: var(--type-axis);
  }
  ul {
    flex: 1;
    padding: 0 0 var(--space-2);
    list-style: none;
  }
  .all {
    margin-bottom: var(--space-2);
    padding-bottom: var(--space-2);
    border-bottom: 1px solid var(--line);
  }
  .group {
    padding: 20px var(--space-2) 6px;
  }
  a {
    position: relative;
    gap: 10px;
    height: 32px;
    padding: 0 var(--space-2);
    border-radius: var(--radius-small);
    color: var(--text-second);
    text-decoration: none;
  }
  a > :global(svg) {
    color: var(--text-quiet);
  }
  a:hover {
    color: var(--text);
  }
  a[aria-current] {
    background: var(--surface-raised);
    box-shadow: var(--shadow-box);
    color: var(--text);
  }
  a[aria-current]:not(:focus-visible) {
    outline: 1px solid var(--line);
  }
  a[aria-current] > :global(svg) {
    color: var(--accent);
  }
  @media (width < 1100px) {
    /* Screen readers still read the labels. */
    nav :global(.label) {
      position: absolute;
      width: 1px;
      height: 1px;
      overflow: hidden;
      clip-path: inset(50%);
    }
    .group {
      margin: 10px var(--space-1);
      padding: 0;
      border-top: 1px solid var(--line-box);
    }
    a .tag {
      position: absolute;
      inset-block-start: 3px;
      inset-inline-end: 2px;
      width: 8px;
      height: 8px;
      padding: 0;
      background: var(--tone-sign);
    }
  }
  @media print {
    nav {
      display: none;
    }
  }
</style>
