<!-- The frame of a step: its question, its content, what the daemon refuses, and its buttons. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import FileProblem from '../settings/FileProblem.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { describeProblem } from '../settings/problem.ts';
  import Checked from './Checked.svelte';
  import { draft, type Step } from './draft.svelte.ts';

  interface Props {
    step: Step;
    title: string;
    sentence: string;
    /** What Enter in a field does, once the step is answered. */
    onsubmit?: () => void;
    children: Snippet;
    footer: Snippet;
  }
  const { step, title, sentence, onsubmit, children, footer }: Props = $props();
  const { t } = language;
  const { daemon } = getHost();
  const problems = $derived(draft.problemsOf(step).filter((problem) => !draft.fieldOf(problem)));
  const id = $props.id();

  /** A choice that is made already may still lack its text. The last step asks nothing, and is read from its heading. */
  function focusFirst(form: HTMLElement): void {
    const fields = [...form.querySelectorAll<HTMLInputElement>('.content input:enabled')];
    const [first, next] = fields.filter(
      ({ type, checked }) => type === 'text' || (type === 'radio' && checked),
    );
    const isLacking = next?.value === '' && first?.parentElement?.contains(next) === true;
    const field = first?.type === 'radio' && isLacking ? next : first;
    (field ?? form.querySelector('h1'))?.focus();
    // Typing replaces what is proposed.
    field?.select();
  }
</script>

<form
  aria-labelledby={id}
  {@attach focusFirst}
  onsubmit={(event) => {
    event.preventDefault();
    if (draft.isAnswered(step)) onsubmit?.();
  }}
>
  <div class="content">
    <header>
      <h1 {id} tabindex="-1">{title}</h1>
      <p class="second">{sentence}</p>
    </header>
    {@render children()}
  </div>
  <div class="problems" aria-live="polite">
    {#each problems as problem, index (index)}
      <Checked tone="bad" {...describeProblem(problem, t)} />
    {/each}
    {#if problems.some(({ code }) => code.startsWith('config.file-'))}
      <FileProblem onended={() => void draft.check(daemon)} />
    {/if}
  </div>
  <footer class="row">{@render footer()}</footer>
  <!-- Without it, Enter submits no form that has several fields. -->
  <input type="submit" hidden />
</form>

<style>
  form {
    --inset: var(--space-8);
    display: flex;
    flex-direction: column;
    grid-area: form;
    min-height: 0;
  }
  .content {
    position: relative;
    display: grid;
    flex: 1;
    grid-auto-rows: max-content;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-3);
    padding: var(--space-8) var(--inset) var(--space-3);
    overflow-y: auto;
  }
  header {
    display: grid;
    gap: var(--space-1);
    margin-bottom: var(--space-2);
  }
  h1 {
    outline: none;
  }
  .problems:has(:global(*)) {
    display: grid;
    gap: var(--space-2);
    padding: var(--space-2) var(--inset);
    border-top: 1px solid var(--line);
  }
  footer {
    flex-wrap: wrap;
    min-height: 60px;
    padding: var(--space-2) var(--inset);
    border-top: 1px solid var(--line);
  }
  @media (width < 600px) {
    form {
      --inset: var(--space-4);
    }
  }
</style>
