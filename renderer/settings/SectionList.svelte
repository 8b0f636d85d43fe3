<!-- The search and the sections of the settings. -->
<script lang="ts">
  import FilterBox from '../components/FilterBox.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute, router } from '../lib/router.svelte.ts';
  import { draftsOf } from './drafts.svelte.ts';
  import { placeOf, sections, type Section } from './layout.ts';

  interface Props {
    /** `set`: the keys that somebody has set, of all sections. `undefined` during a search. */
    current: Section | 'set' | undefined;
    setCount: number;
  }
  const { current, setCount }: Props = $props();
  const { t } = language;
  const { daemon, desktop } = getHost();
  const drafts = draftsOf(daemon);
  const changed = $derived([...drafts.all.keys()].map((key) => placeOf(key).section));
</script>

<div class="sections">
  <FilterBox
    value={router.get('text')}
    label={t('ui.settings.search')}
    onchange={(text: string) => router.refine({ text })}
  />
  <nav aria-label={t('ui.settings.sections')}>
    {#each sections.filter((name) => name !== 'desktop' || desktop !== undefined) as name (name)}
      {@const count = changed.filter((section) => section === name).length}
      <a
        class="row"
        href={formatRoute({ page: 'settings', query: { section: name } })}
        aria-current={current === name ? 'true' : undefined}
      >
        {t(`ui.section.${name}`)}
        {#if count > 0}
          <span class="tag end" data-tone="busy">
            {count}<span class="spoken">{t('ui.settings.changed')}</span>
          </span>
        {/if}
      </a>
    {/each}
    {#if setCount > 0}
      <a
        class="row set"
        href={formatRoute({ page: 'settings', query: { section: 'set' } })}
        aria-current={current === 'set' ? 'true' : undefined}
      >
        {t('ui.settings.set-by-you')}<span class="tag end">{setCount}</span>
      </a>
    {/if}
  </nav>
</div>

<style>
  .sections {
    position: sticky;
    inset-block-start: var(--space-4);
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-2);
  }
  .sections :global(.filter) {
    width: auto;
    min-width: 0;
    max-width: none;
  }
  nav {
    display: flex;
    flex-direction: column;
    gap: 2px;
  }
  a {
    height: 32px;
    padding: 0 10px;
    border-radius: var(--radius-small);
    color: var(--text-second);
    font-weight: 400;
    text-decoration: none;
  }
  a:hover {
    background: var(--surface-hover);
  }
  a[aria-current] {
    background: var(--surface-tint);
    color: var(--text);
    font-weight: 500;
  }
  @media (width >= 900px) {
    .set {
      margin-top: var(--space-3);
    }
  }
  @media (width < 900px) {
    .sections {
      position: static;
    }
    nav {
      flex-flow: row wrap;
    }
  }
</style>
