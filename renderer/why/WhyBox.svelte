<!-- The search, on every page by click or Ctrl-K (⌘K). It answers “Why can't I reach …?”, and leads to sites, pages and settings. -->
<script lang="ts">
  import Search from '@lucide/svelte/icons/search';
  import { Command } from 'bits-ui';
  import { untrack } from 'svelte';
  import type { WhyAction } from '../../proto/gen/syncer/control/v1/control.ts';
  import Failed from '../components/Failed.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { router, type Route } from '../lib/router.svelte.ts';
  import SearchResults from './SearchResults.svelte';
  import { takeAction } from './take-action.ts';
  import WhyAnswer from './WhyAnswer.svelte';
  import { whyBox } from './why-box.svelte.ts';

  const { t } = language;
  const { daemon } = getHost();
  /** Between two letters of somebody who types; a higher value shows suggestions later. */
  const pauseMs = 80;

  let dialog = $state<HTMLDialogElement>();
  let field = $state<HTMLInputElement | null>(null);
  let text = $state('');
  let selected = $state('');
  /** The subject whose answer is shown. Empty while the results of the search are shown instead. */
  let asked = $state('');
  const answer = new Resource(() => daemon.why({ subject: asked }));
  const suggested = new Resource(() => daemon.suggest({ text }));

  $effect(() => {
    if (!whyBox.isOpen) return;
    dialog?.showModal();
    // The last answer stays to be read, and typing replaces it.
    field?.select();
    const { subject } = whyBox;
    if (subject !== '') untrack(() => ask(subject));
    return () => dialog?.close();
  });

  // An answer is true for a moment. While it is read, and when the box opens again, it is asked for anew, unless
  // every other site would have to answer.
  $effect(() => {
    if (!whyBox.isOpen) return;
    dependOn(daemonState.pulse);
    untrack(() => {
      if ((answer.value?.total ?? 0) > 0) void answer.refresh();
    });
  });

  $effect(() => {
    if (text.trim() === '' || asked !== '') {
      suggested.clear();
      return;
    }
    const timer = setTimeout(() => void suggested.refresh(), pauseMs);
    return () => clearTimeout(timer);
  });

  // The back button leads to another page, which is not to be behind an answer.
  $effect(() => {
    dependOn(router.route.page);
    untrack(() => whyBox.close());
  });

  function ask(subject: string): void {
    text = subject;
    asked = subject.trim();
    answer.clear();
    if (asked !== '') void answer.refresh();
  }

  function go({ page, query }: Route): void {
    text = '';
    whyBox.close();
    router.go(page, query);
  }

  function act(action: WhyAction): void {
    if (action.verb === 'ask') ask(action.target);
    else if (takeAction(action, daemon)) whyBox.close();
  }
</script>

<dialog
  class="float"
  bind:this={dialog}
  aria-label={t('ui.search.title')}
  oncancel={() => whyBox.close()}
  onclose={() => {
    // This event comes late: the box may have been opened again since.
    if (dialog?.open === false) whyBox.close();
  }}
  onclick={(event) => {
    if (event.target === dialog) whyBox.close();
  }}
>
  {#if whyBox.isOpen}
    <Command.Root
      bind:value={selected}
      shouldFilter={false}
      vimBindings={false}
      label={t('ui.search.label')}
      loop
    >
      <div class="field row">
        <Search size={16} />
        <Command.Input
          bind:ref={field}
          bind:value={text}
          placeholder={t('ui.search.label')}
          oninput={() => {
            asked = '';
            answer.clear();
          }}
        />
      </div>
      <Command.List aria-label={t('ui.why.suggestions')} hidden={asked !== ''}>
        <Command.Viewport>
          {#if asked === ''}
            <div class="results">
              <SearchResults
                text={text.trim()}
                subjects={suggested.value?.subjects ?? []}
                onfirst={(id: string) => (selected = id)}
                onask={ask}
                ongo={go}
              />
            </div>
          {/if}
        </Command.Viewport>
      </Command.List>
    </Command.Root>
    {#if asked !== ''}
      <div class="answer">
        {#if answer.error !== undefined}
          <Failed
            inDialog
            what={t('ui.why.this')}
            error={answer.error}
            shownSinceMs={answer.value === undefined ? 0 : answer.loadedMs}
            onretry={() => void answer.refresh()}
          />
        {/if}
        {#if answer.value !== undefined}
          <WhyAnswer answer={answer.value} onact={act} />
        {:else if answer.error === undefined}
          <p class="quiet">{t('ui.why.asking')}</p>
        {/if}
      </div>
    {/if}
  {/if}
</dialog>

<style>
  dialog {
    width: min(640px, calc(100vw - 2 * var(--space-3)));
    max-height: calc(100vh - 96px);
    margin-top: 56px;
  }
  .field {
    position: sticky;
    top: 0;
    padding: 0 var(--space-4);
    border-bottom: 1px solid var(--line);
    background: var(--surface-raised);
    color: var(--text-quiet);
  }
  /* The caret shows the focus. */
  dialog .field :global(input[role='combobox']) {
    flex: 1;
    min-width: 0;
    height: 48px;
    padding: 0;
    border: 0;
    background: none;
    box-shadow: none;
    color: var(--text);
    font: var(--type-heading);
    font-weight: 400;
    outline: none;
  }
  .results {
    padding: var(--space-2);
  }
  .answer {
    display: flex;
    flex-direction: column;
    gap: var(--space-4);
    padding: var(--space-4);
  }
</style>
