<!--
  “Why can't I reach …?”: on every page, by click or Ctrl-K (⌘K). Suggestions come while typing; Enter asks.
  The list is a combobox as screen readers know it: the keyboard stays in the field.
-->
<script lang="ts">
  import { untrack } from 'svelte';
  import type { Subject, WhyAction } from '../../proto/gen/syncer/control/v1/control.ts';
  import Failed from '../components/Failed.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { router } from '../lib/router.svelte.ts';
  import { takeAction } from './take-action.ts';
  import WhyAnswer from './WhyAnswer.svelte';
  import { whyBox } from './why-box.svelte.ts';

  const { t } = language;
  const { daemon } = getHost();
  const id = $props.id();
  /** Between two letters of somebody who types; a higher value shows suggestions later. */
  const pauseMs = 80;

  let dialog = $state<HTMLDialogElement>();
  let field = $state<HTMLInputElement>();
  let text = $state('');
  let asked = $state('');
  let suggestions = $state.raw<readonly Subject[]>([]);
  /** The suggestion that Enter takes; -1: the text as it is typed. */
  let chosen = $state(-1);
  let timer: ReturnType<typeof setTimeout> | undefined;
  const answer = new Resource(() => daemon.why({ subject: asked }));

  $effect(() => {
    if (!whyBox.isOpen) return;
    dialog?.showModal();
    // What was asked last stays to be read, and typing replaces it.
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

  // The back button leads to another page, which is not to be behind an answer.
  $effect(() => {
    dependOn(router.route.page);
    untrack(() => whyBox.close());
  });

  function ask(subject: string): void {
    clearTimeout(timer);
    suggestions = [];
    chosen = -1;
    text = subject;
    asked = subject.trim();
    answer.clear();
    if (asked !== '') void answer.refresh();
  }

  function typed(): void {
    chosen = -1;
    clearTimeout(timer);
    timer = setTimeout(() => void suggest(), pauseMs);
  }

  async function suggest(): Promise<void> {
    const wanted = text;
    // Without suggestions the question can still be asked, and says what is wrong.
    const found = await daemon.suggest({ text: wanted }).catch(() => undefined);
    if (wanted === text && wanted !== asked) suggestions = found?.subjects ?? [];
  }

  function onkeydown(event: KeyboardEvent): void {
    const steps: Readonly<Record<string, number>> = { ArrowDown: 1, ArrowUp: -1 };
    const step = steps[event.key];
    if (step !== undefined && suggestions.length > 0) {
      event.preventDefault();
      const places = suggestions.length + 1;
      chosen = ((chosen + 1 + step + places) % places) - 1;
    } else if (event.key === 'Escape' && suggestions.length > 0) {
      event.preventDefault();
      suggestions = [];
    }
  }

  function act(action: WhyAction): void {
    if (action.verb === 'ask') ask(action.target);
    else if (takeAction(action, daemon)) whyBox.close();
  }
</script>

<dialog
  bind:this={dialog}
  aria-labelledby={id}
  onclose={() => whyBox.close()}
  onclick={(event) => {
    if (event.target === dialog) whyBox.close();
  }}
>
  <div class="content">
    <h2 {id}>{t('ui.why.ask')}</h2>
    <form
      onsubmit={(event) => {
        event.preventDefault();
        ask(suggestions[chosen]?.text ?? text);
      }}
    >
      <input
        bind:this={field}
        bind:value={text}
        role="combobox"
        aria-label={t('ui.why.label')}
        aria-autocomplete="list"
        aria-expanded={suggestions.length > 0}
        aria-controls="{id}-list"
        aria-activedescendant={chosen === -1 ? undefined : `${id}-${chosen}`}
        placeholder={t('ui.why.label')}
        spellcheck="false"
        autocomplete="off"
        oninput={typed}
        {onkeydown}
      />
    </form>
    <ul id="{id}-list" role="listbox" aria-label={t('ui.why.suggestions')}>
      {#each suggestions as subject, index (`${subject.kind} ${subject.text}`)}
        <!-- The keyboard chooses in the field. -->
        <!-- svelte-ignore a11y_click_events_have_key_events -->
        <li
          id="{id}-{index}"
          role="option"
          aria-selected={index === chosen}
          onclick={() => ask(subject.text)}
        >
          <b>{subject.text}</b>
          <span class="quiet">{subject.about}</span>
          <span class="quiet kind"
            >{t(`ui.why.kind.${subject.kind as 'service' | 'application' | 'address'}`)}</span
          >
        </li>
      {/each}
    </ul>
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
    {:else if suggestions.length === 0 && answer.error === undefined}
      <p class="quiet">{asked === '' ? t('ui.why.hint') : t('ui.why.asking')}</p>
    {/if}
  </div>
</dialog>

<style>
  dialog {
    width: min(640px, calc(100vw - 2 * var(--space-3)));
    max-height: calc(100vh - 96px);
    margin-top: 48px;
    padding: 0;
    border: 1px solid var(--line);
    border-radius: var(--radius-large);
    background: var(--surface);
    color: var(--text);
    box-shadow: 0 12px 48px var(--shadow);
  }
  dialog::backdrop {
    background: rgb(0 0 0 / 40%);
  }
  .content {
    display: flex;
    flex-direction: column;
    gap: var(--space-3);
    padding: var(--space-4);
  }
  input {
    width: 100%;
    min-height: 36px;
    font-size: var(--size-lead);
  }
  ul {
    padding: 0;
    list-style: none;
  }
  ul:empty {
    display: none;
  }
  li {
    display: flex;
    gap: var(--space-2);
    align-items: baseline;
    padding: 6px var(--space-2);
    border-radius: var(--radius-small);
    cursor: pointer;
    overflow-wrap: anywhere;
  }
  /* The name stays whole; who has it takes more lines. */
  li b {
    flex: none;
    max-width: 60%;
  }
  li:hover {
    background: var(--surface-hover);
  }
  li[aria-selected='true'] {
    background: var(--surface-selected);
  }
  .kind {
    margin-inline-start: auto;
    font-size: var(--size-small);
    white-space: nowrap;
  }
</style>
