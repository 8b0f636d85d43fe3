<!-- The search, on every page by click or Ctrl-K (⌘K). It answers “Why can't I reach …?”, and finds services, sites, pages, actions and settings. -->
<script lang="ts">
  import Search from '@lucide/svelte/icons/search';
  import { Command } from 'bits-ui';
  import { tick, untrack } from 'svelte';
  import type {
    WhyAction,
    WhyAnswer as Answer,
  } from '../../proto/gen/syncer/control/v1/control.ts';
  import Failed from '../components/Failed.svelte';
  import Toasts from '../components/Toasts.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { router } from '../lib/router.svelte.ts';
  import { serviceRoute } from '../service/service-route.ts';
  import { idOf, rankOf, ranks, type Result } from './ranking.ts';
  import { findResults } from './results.ts';
  import SearchResults from './SearchResults.svelte';
  import { takeAction } from './take-action.ts';
  import WhyAnswer from './WhyAnswer.svelte';
  import { whyBox } from './why-box.svelte.ts';

  const { t } = language;
  const host = getHost();
  const { daemon } = host;
  /** Between two letters of somebody who types; a higher value shows suggestions later. */
  const pauseMs = 80;
  /** How long Enter waits for suggestions. */
  const patienceMs = 2_000;

  let dialog = $state<HTMLDialogElement>();
  let field = $state<HTMLInputElement | null>(null);
  let text = $state('');
  let selected = $state('');
  /** The subject whose answer is shown. Empty while the results of the search are shown instead. */
  let asked = $state('');
  const answer = new Resource((): Promise<Answer> =>
    daemon.why({ subject: asked, repeated: answer.value !== undefined }),
  );
  const suggested = new Resource(async () => ({ text, ...(await daemon.suggest({ text })) }));
  /** Whether somebody has moved the selection since the last letter. */
  let hasMoved = false;

  // The state is read once per text: the results must not move while somebody chooses.
  const hasState = $derived(daemonState.state !== undefined);
  const results = $derived.by(() => {
    if (!whyBox.isOpen) return [];
    const known = hasState ? untrack(() => daemonState.state) : undefined;
    return findResults(text.trim(), {
      host,
      state: known,
      subjects: suggested.value?.subjects ?? [],
      ask,
    });
  });
  $effect(() => {
    const [best] = results;
    // After the list has chosen its own first entry.
    if (best !== undefined && !hasMoved) void tick().then(() => (selected = idOf(best)));
  });

  $effect(() => {
    if (!whyBox.isOpen) return;
    dialog?.showModal();
    // The last answer stays to be read, and typing replaces it.
    field?.select();
    hasMoved = false;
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
    if (asked !== '') void answer.refresh().then(openService);
  }

  /** A question that names a service is answered by its page, even if only its history is left. */
  function openService(): void {
    if (answer.value === undefined || !whyBox.isOpen) return;
    const { subject, instances, code } = answer.value;
    const { app = '', name = code === 'gone' ? subject : '' } = instances[0]?.key ?? {};
    const isNamed = (title: string): boolean => title.toLowerCase() === subject.toLowerCase();
    if (!isNamed(name) && !isNamed(`${app}/${name}`)) return;
    finish();
    router.go('service', serviceRoute(isNamed(name) ? { name } : { app, name }).query);
  }

  function finish(): void {
    [text, asked] = ['', ''];
    answer.clear();
    whyBox.close();
  }

  function choose(result: Result, typed?: string): void {
    result.choose(typed);
    if (asked === '') finish();
  }

  /** Enter waits for the suggestions, so that it does the same however fast somebody types. */
  async function press(event: KeyboardEvent): Promise<void> {
    if (['ArrowUp', 'ArrowDown', 'Home', 'End'].includes(event.key)) hasMoved = true;
    if (event.key !== 'Enter' || event.isComposing || hasMoved || asked !== '') return;
    const [typed, [best]] = [text, results];
    if (best === undefined || typed.trim() === '') return;
    event.preventDefault();
    event.stopPropagation();
    const isPage = best.kind === 'page' && rankOf(typed, best) === ranks.exact;
    if (!isPage && suggested.value?.text !== typed) {
      await Promise.race([
        suggested.refresh(),
        new Promise((resolve) => {
          setTimeout(resolve, patienceMs);
        }),
      ]);
    }
    if (whyBox.isOpen && text === typed) choose(results[0] ?? best, typed.trim());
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
          onkeydown={(event: KeyboardEvent) => void press(event)}
          oninput={() => {
            hasMoved = false;
            asked = '';
            answer.clear();
          }}
        />
      </div>
      <Command.List aria-label={t('ui.why.suggestions')} hidden={asked !== ''}>
        <Command.Viewport>
          {#if asked === ''}
            <div class="results">
              <SearchResults {results} onchoose={choose} />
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
    <div class="notes"><Toasts inDialog /></div>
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
  .notes {
    position: sticky;
    bottom: 0;
    padding-inline: var(--space-6);
  }
  .answer {
    display: flex;
    flex-direction: column;
    gap: var(--space-4);
    padding: var(--space-4);
  }
</style>
