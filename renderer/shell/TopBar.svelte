<!-- Where the reader is, how old the figures are, and the search. -->
<script lang="ts">
  import ChevronRight from '@lucide/svelte/icons/chevron-right';
  import CircleQuestionMark from '@lucide/svelte/icons/circle-question-mark';
  import Search from '@lucide/svelte/icons/search';
  import type { MessageKey } from '../../proto/text/translate.ts';
  import Button from '../components/Button.svelte';
  import { getHost } from '../lib/context.ts';
  import { clock, daemonState } from '../lib/daemon-state.svelte.ts';
  import { formatTime } from '../lib/format.ts';
  import { openHelp } from '../lib/help.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import { whyBox } from '../why/why-box.svelte.ts';
  import { breadcrumb } from './breadcrumb.svelte.ts';
  import { target } from '../lib/target.ts';
  import ManagedLabel from '../manage/ManagedLabel.svelte';
  import { shownSite } from '../manage/names.ts';
  import RestartButton from '../manage/RestartButton.svelte';

  const { t } = language;
  const host = getHost();
  const { title, parent } = $derived(breadcrumb);
  const { state: known, heardMs } = $derived(daemonState);

  // The name of the site tells the tabs of two sites apart.
  $effect(() => {
    const site = shownSite() || t('ui.app.name');
    document.title = t('ui.app.title', { page: title, site });
  });
</script>

<header class="row" class:tinted={target !== undefined}>
  {#if target !== undefined}<ManagedLabel />{/if}
  {#if parent !== undefined}
    <a href={formatRoute({ page: parent, query: {} })}>{t(`ui.page.${parent}` as MessageKey)}</a>
    <ChevronRight size={12} />
  {/if}
  <span class="title medium truncate">{title}</span>
  {#if known !== undefined}
    <span class="measured small num roomy">
      {t('ui.app.measured', { time: formatTime(heardMs, clock.todayMs, language.locale) })}
    </span>
  {/if}
  <button
    type="button"
    class="row"
    aria-keyshortcuts="Control+K Meta+K"
    onclick={() => whyBox.open()}
  >
    <Search size={14} />
    <span class="truncate">{t('ui.why.ask')}</span>
    <kbd class="end wide" aria-hidden="true">{t('ui.why.key')}</kbd>
  </button>
  {#if target !== undefined}<RestartButton />{/if}
  <Button
    kind="quiet"
    icon={CircleQuestionMark}
    label={t('desktop.menu.help')}
    onclick={() => openHelp(host)}
  />
</header>

<style>
  header {
    flex: none;
    height: 45px;
    padding: 0 var(--page-inset);
    border-bottom: 1px solid var(--line);
    color: var(--text-quiet);
    white-space: nowrap;
  }
  .tinted {
    border-color: var(--accent-line);
    background: var(--accent-soft);
    color: var(--text-second);
  }
  .tinted button {
    flex: 1 0 32px;
    max-width: 272px;
    overflow: hidden;
    background: var(--surface);
    container-type: inline-size;
  }
  /* A letter or two would say nothing. */
  @container (width < 150px) {
    kbd {
      display: none;
    }
  }
  a {
    color: inherit;
    font-weight: 400;
  }
  .title {
    margin-inline-end: auto;
    color: var(--text);
  }
  .measured {
    margin-inline-end: var(--space-2);
  }
  button {
    flex: 0 1 272px;
    height: 28px;
    padding: 0 6px 0 10px;
    border: 1px solid var(--line-box);
    border-radius: var(--radius-small);
    background: none;
    cursor: text;
  }
  button:hover {
    border-color: var(--line-strong);
  }
</style>
