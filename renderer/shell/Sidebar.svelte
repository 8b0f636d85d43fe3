<!-- The navigation, with the overall state above it, and language and theme below. -->
<script lang="ts">
  import type { Role } from '../../proto/control/roles.ts';
  import { access } from '../lib/access.svelte.ts';
  import { getHost } from '../lib/context.ts';
  import { formatCount } from '../lib/format.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { noteFailure } from '../lib/order.ts';
  import { preferences, themes } from '../lib/preferences.svelte.ts';
  import { formatRoute, pages, router } from '../lib/router.svelte.ts';
  import { stateLabel, toneOf } from '../lib/labels.ts';
  import StateBadge from '../components/StateBadge.svelte';
  import PageIcon from './PageIcon.svelte';
  import { overallState } from './overall-state.ts';

  const { t } = language;
  const { signOut } = getHost();
  /** Only a narrow window folds it. */
  let isOpen = $state(false);
  const whole = $derived(overallState());
  const held = $derived(daemonState.state?.figures?.held ?? 0);
  const other = $derived(language.locale === 'en' ? 'zh-CN' : 'en');

  const nextTheme = $derived(
    themes[(themes.indexOf(preferences.theme) + 1) % themes.length] ?? 'system',
  );
  const locked = $derived(preferences.locked);
  /** Returns a note if an administrator has fixed the setting. */
  const lockOf = (key: 'language' | 'theme'): string | undefined => {
    const source = locked[key];
    return source === undefined ? undefined : t('ui.settings.locked', { source });
  };
</script>

<svelte:window
  onkeydown={(event: KeyboardEvent) => {
    if (event.key === 'Escape') isOpen = false;
  }}
/>

<nav aria-label={t('ui.app.pages')} class:open={isOpen}>
  <button
    type="button"
    class="fold"
    aria-expanded={isOpen}
    aria-label={t('ui.app.pages')}
    onclick={() => (isOpen = !isOpen)}><span aria-hidden="true">☰</span></button
  >
  <div class="whole">
    <StateBadge tone={toneOf(whole)} word={stateLabel(whole)} />
    <span class="cluster" title={daemonState.state?.identity?.node}>
      {daemonState.state?.identity?.cluster ?? t('ui.app.name')}
    </span>
  </div>
  <ul>
    {#each pages as page, index (page)}
      <li>
        <a
          href={formatRoute({ page, query: {} })}
          onclick={() => (isOpen = false)}
          aria-current={router.route.page === page ? 'page' : undefined}
          title={t('ui.app.page-key', { digit: index + 1 })}
        >
          <PageIcon {page} />
          <span class="name">{t(`ui.page.${page}`)}</span>
          {#if page === 'held' && held > 0}
            <span class="count">{formatCount(held, language.locale)}</span>
          {/if}
        </a>
      </li>
    {/each}
  </ul>
  {#if signOut !== undefined && access.person !== undefined}
    {@const { name, role } = access.person}
    <div class="person">
      <span title={name}>{name || t(`ui.role.${role as Role}`)}</span>
      {#if name !== ''}<span class="quiet">{t(`ui.role.${role as Role}`)}</span>{/if}
      <button
        type="button"
        onclick={() => void signOut().catch((error: unknown) => noteFailure(error, t))}
        >{t('ui.sign-in.out')}</button
      >
    </div>
  {/if}
  <div class="wishes">
    <button
      type="button"
      lang={other}
      disabled={'language' in locked}
      title={lockOf('language')}
      onclick={() => preferences.setLanguage(other)}
    >
      {t(`ui.language.${other}`)}
    </button>
    <button
      type="button"
      disabled={'theme' in locked}
      onclick={() => preferences.setTheme(nextTheme)}
      title={lockOf('theme') ?? t('ui.theme.next', { theme: t(`ui.theme.${nextTheme}`) })}
    >
      <span aria-hidden="true" class="disc {preferences.theme}"></span>
      {t(`ui.theme.${preferences.theme}`)}
    </button>
  </div>
</nav>

<style>
  nav {
    display: flex;
    flex-direction: column;
    gap: var(--space-3);
    min-height: 0;
    overflow-y: auto;
    padding: var(--space-4) var(--space-2) var(--space-2);
    border-inline-end: 1px solid var(--line);
    background: var(--surface-raised);
  }
  .whole {
    display: flex;
    flex-direction: column;
    gap: 2px;
    padding: 0 var(--space-3);
    font-weight: 600;
  }
  .cluster {
    overflow: hidden;
    padding-inline-start: 18px;
    color: var(--text-quiet);
    font-size: var(--size-small);
    font-weight: 400;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  ul {
    flex: 1;
    padding: 0;
    list-style: none;
  }
  a {
    display: flex;
    align-items: center;
    gap: 10px;
    height: var(--row);
    padding: 0 var(--space-3);
    border-radius: var(--radius-small);
    color: var(--text);
    text-decoration: none;
  }
  a:hover {
    background: var(--surface-hover);
  }
  a[aria-current] {
    background: var(--surface-selected);
    font-weight: 600;
  }
  .name {
    flex: 1;
  }
  .count {
    min-width: 20px;
    padding: 0 6px;
    border-radius: 10px;
    background: var(--state-warn-soft);
    color: var(--state-warn);
    font-size: var(--size-small);
    font-weight: 600;
    line-height: 20px;
    text-align: center;
  }
  .fold {
    display: none;
    width: 36px;
    height: 36px;
    border: 0;
    border-radius: var(--radius-small);
    background: none;
    font-size: 18px;
    cursor: pointer;
  }
  .person {
    display: grid;
    grid-template-columns: minmax(0, 1fr) max-content;
    align-items: baseline;
    gap: 0 var(--space-2);
    padding: 0 var(--space-3);
    font-size: var(--size-small);
  }
  .person span {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .person .quiet {
    grid-row: 2;
  }
  .person button {
    grid-column: 2;
    grid-row: 1 / span 2;
    padding: 0;
    border: 0;
    background: none;
    color: var(--accent);
    font-size: inherit;
    cursor: pointer;
  }
  .wishes {
    display: flex;
    justify-content: space-between;
    border-top: 1px solid var(--line);
    padding-top: var(--space-2);
  }
  .wishes button {
    display: flex;
    align-items: center;
    gap: 6px;
    height: 28px;
    padding: 0 var(--space-3);
    border: 0;
    border-radius: var(--radius-small);
    background: none;
    font-size: var(--size-small);
    cursor: pointer;
  }
  .wishes button:disabled {
    color: var(--text-quiet);
    cursor: default;
  }
  .wishes button:hover:enabled {
    background: var(--surface-hover);
  }
  .disc {
    width: 12px;
    height: 12px;
    border: 1.5px solid currentcolor;
    border-radius: 50%;
  }
  .disc.system {
    background: linear-gradient(90deg, currentcolor 50%, transparent 50%);
  }
  .disc.dark {
    background: currentcolor;
  }
  /* A bar above the page; the pages come down from it. */
  @media (width <= 820px) {
    nav {
      position: relative;
      z-index: 10;
      display: grid;
      grid-template-columns: max-content minmax(0, 1fr) max-content;
      align-items: center;
      gap: 0 var(--space-2);
      overflow: visible;
      padding: var(--space-1) var(--space-2);
      border-inline-end: 0;
      border-bottom: 1px solid var(--line);
    }
    .fold {
      display: block;
    }
    .whole {
      flex-direction: row;
      align-items: baseline;
      gap: var(--space-3);
      padding: 0;
    }
    .cluster {
      padding: 0;
    }
    .person {
      display: flex;
    }
    .person span {
      max-width: 30vw;
    }
    .person .quiet,
    ul,
    .wishes {
      display: none;
    }
    .open ul,
    .open .wishes {
      position: absolute;
      inset-inline: 0;
      display: block;
      padding: var(--space-2);
      background: var(--surface-raised);
    }
    .open ul {
      inset-block-start: 100%;
      padding-bottom: 48px;
      border-bottom: 1px solid var(--line);
      box-shadow: 0 12px 24px var(--shadow);
    }
    .open .wishes {
      inset-block-start: calc(100% + 9 * 40px + var(--space-2));
      display: flex;
      border: 0;
    }
    a {
      height: 40px;
    }
  }
  @media print {
    nav {
      display: none;
    }
  }
</style>
