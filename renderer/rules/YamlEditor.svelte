<!-- The draft as text. A plain text field does the editing; numbers, colours and marks are drawn behind it. -->
<script lang="ts">
  import Copy from '@lucide/svelte/icons/copy';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import { copyText } from '../lib/copy-text.ts';
  import { language } from '../lib/language.svelte.ts';
  import { lineChanges } from './changes.ts';
  import { rulesDraft } from './draft.svelte.ts';
  import NoteLine from './NoteLine.svelte';
  import type { Note } from './notes.ts';
  import { tokensOf } from './yaml-tokens.ts';

  interface Props {
    notes: readonly Note[];
    /** Whether the notes are about the text as it is now. Older ones stay, so that nothing jumps while typing. */
    isCurrent: boolean;
    mayEdit: boolean;
    /** It is as high as its text, because the page scrolls. */
    grows: boolean;
  }
  const { notes, isCurrent, mayEdit, grows }: Props = $props();
  const { t } = language;
  const id = $props.id();
  const lineHeight = 26;
  /** A longer text scrolls by itself, because drawing all its lines would slow typing down. */
  const maxGrownLines = 500;
  let field = $state<HTMLTextAreaElement>();
  let scroll = $state({ top: 0, left: 0 });
  let height = $state(0);

  const lines = $derived(rulesDraft.text.split('\n'));
  const changes = $derived(lineChanges(rulesDraft.base?.rules.split('\n') ?? [], lines));
  // Only the lines in view are drawn.
  const first = $derived(Math.max(0, Math.floor(scroll.top / lineHeight) - 1));
  const shown = $derived(lines.slice(first, first + Math.ceil(height / lineHeight) + 2));

  function goTo(line: number): void {
    const start = lines.slice(0, line - 1).reduce((sum, { length }) => sum + length + 1, 0);
    field?.focus();
    field?.setSelectionRange(start, start + (lines[line - 1]?.length ?? 0));
    field?.scrollTo({ top: line * lineHeight - height / 2, left: 0 });
    const drawn = grows ? field?.parentElement?.querySelectorAll('.line') : undefined;
    drawn?.[line - 1 - first]?.scrollIntoView({ block: 'center' });
  }

  /** A new line is indented like the keys of the one before. */
  function onkeydown(event: KeyboardEvent): void {
    if (event.key !== 'Enter' || event.isComposing || field === undefined || !mayEdit) return;
    const typed = field.value.slice(0, field.selectionStart).split('\n').at(-1) ?? '';
    const indent = ' '.repeat(/^ *(?:- )?/.exec(typed)?.[0].length ?? 0);
    // eslint-disable-next-line @typescript-eslint/no-deprecated -- the only way that keeps Undo working
    if (document.execCommand('insertText', false, `\n${indent}`)) event.preventDefault();
  }
</script>

<Card title={t('ui.rules.yaml-title')} divided>
  {#snippet actions()}
    <Button kind="quiet" size="low" icon={Copy} onclick={() => void copyText(rulesDraft.text, t)}>
      {t('ui.do.copy')}
    </Button>
  {/snippet}
  <div
    class="editor"
    bind:clientHeight={height}
    class:grows={grows && lines.length <= maxGrownLines}
    style:--lines={lines.length}
    style:--line-height="{lineHeight}px"
    style:--digits={Math.max(3, String(lines.length).length)}
  >
    <div class="lines" aria-hidden="true" style:translate="0 {first * lineHeight - scroll.top}px">
      {#each shown as line, offset (offset)}
        {@const number = first + offset + 1}
        {@const { isAdded = false, removed = [] } = changes[number - 1] ?? {}}
        {@const here = notes.filter((note) => note.line === number)}
        <div
          class="line"
          class:added={isAdded}
          class:gap={!isAdded && removed.length > 0}
          class:faulty={here.some(({ tone }) => tone === 'bad')}
        >
          <span class="number">{number}</span>
          <span class="sign">{isAdded ? '+' : ''}</span>
          <span class="clip">
            <span class="code" style:translate="{-scroll.left}px 0">
              {#each tokensOf( line, here.flatMap(({ name }) => name?.value ?? []) ) as { text, kind }, at (at)}<span
                  class={kind}
                >
                  {text}
                </span>{/each}{#if removed.length > 0}<span class="former">
                  {removed.length === 1
                    ? `− ${removed[0]?.trim()}`
                    : t('ui.rules.lines-removed', { count: removed.length })}
                </span>{/if}
            </span>
          </span>
        </div>
      {/each}
    </div>
    <textarea
      bind:this={field}
      bind:value={() => rulesDraft.text, (text: string) => rulesDraft.write(text)}
      aria-label={t('ui.rules.yaml-title')}
      aria-describedby={id}
      aria-invalid={notes.some(({ tone }) => tone === 'bad')}
      readonly={!mayEdit}
      spellcheck="false"
      autocapitalize="off"
      wrap="off"
      {onkeydown}
      onscroll={({ currentTarget }) =>
        (scroll = { top: currentTarget.scrollTop, left: currentTarget.scrollLeft })}></textarea>
  </div>
  <div class="notes" {id}>
    {#each notes as note, index (index)}
      <NoteLine {note} {mayEdit} isOutdated={!isCurrent}>
        {#if note.line !== undefined}
          {@const { line } = note}
          <button type="button" onclick={() => goTo(line)}>{t('ui.rules.line', { line })}</button>
        {/if}
      </NoteLine>
    {/each}
  </div>
</Card>

<style>
  .editor {
    --gutter: calc(var(--digits) * 1ch + 38px);
    position: relative;
    flex: 1;
    min-height: 260px;
    overflow: clip;
    font: var(--type-code);
    line-height: var(--line-height);
    tab-size: 2;
  }
  .grows {
    /* With room for the padding, the next line and a horizontal scroll bar. */
    min-height: max(260px, (var(--lines) + 1) * var(--line-height) + 36px);
  }
  .lines {
    position: absolute;
    inset: 10px 0 auto;
  }
  .line {
    display: grid;
    grid-template-columns: calc(var(--gutter) - 24px) 24px minmax(0, 1fr);
    height: var(--line-height);
  }
  .added {
    background: var(--accent-soft);
  }
  .faulty {
    background: var(--state-bad-soft);
  }
  .gap {
    box-shadow: inset 0 1px var(--line-strong);
  }
  .number {
    color: var(--text-quiet);
    text-align: end;
  }
  .sign {
    text-align: center;
  }
  .clip {
    overflow: clip;
  }
  .code {
    display: block;
    white-space: pre;
  }
  .key,
  .comment {
    color: var(--text-quiet);
  }
  .wrong {
    color: var(--state-warn);
    text-decoration: wavy underline;
    text-underline-offset: 3px;
  }
  .former {
    margin-left: var(--space-4);
    padding: 2px 6px;
    border-radius: var(--radius-small);
    background: var(--surface-tint);
    color: var(--text-quiet);
  }
  textarea,
  textarea:focus-visible {
    position: absolute;
    inset: 0 0 0 var(--gutter);
    width: calc(100% - var(--gutter));
    padding: 10px 0;
    border: 0;
    border-radius: 0;
    outline: none;
    background: none;
    box-shadow: none;
    color: transparent;
    caret-color: var(--text);
    font: inherit;
    resize: none;
  }
  textarea::selection {
    background: color-mix(in srgb, var(--accent) 25%, transparent);
  }
  .editor:has(:focus-visible)::after {
    position: absolute;
    inset: 0;
    border: 1px solid var(--accent);
    content: '';
    pointer-events: none;
  }
  .notes:has(:global(.note)) {
    display: grid;
    flex: none;
    gap: 6px;
    max-height: 180px;
    padding: var(--space-3) var(--space-4);
    overflow-y: auto;
    border-top: 1px solid var(--line);
  }
  .grows ~ .notes:has(:global(.note)) {
    max-height: none;
  }
  button {
    flex: none;
    min-height: 24px;
    padding: 0;
    border: 0;
    background: none;
    text-decoration: underline;
    cursor: pointer;
  }
  @media (forced-colors: active) {
    .code {
      visibility: hidden;
    }
  }
</style>
