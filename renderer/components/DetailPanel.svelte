<!-- Details of the selected row, beside the table. Escape closes the panel and returns the focus. -->
<script lang="ts">
  import X from '@lucide/svelte/icons/x';
  import type { Snippet } from 'svelte';
  import { language } from '../lib/language.svelte.ts';
  import Button from './Button.svelte';

  interface Props {
    title: string;
    onclose: () => void;
    children: Snippet;
  }
  const { title, onclose, children }: Props = $props();
  const { t } = language;
  const id = $props.id();

  function close(): void {
    onclose();
    requestAnimationFrame(() => {
      document.querySelector<HTMLElement>('[role="grid"] [tabindex="0"]')?.focus();
    });
  }
</script>

<svelte:window
  onkeydown={(event: KeyboardEvent) => {
    if (event.key !== 'Escape' || event.defaultPrevented) return;
    // An open dialog or a focused filter handles Escape first.
    if (document.querySelector('dialog[open], .float:not(dialog), [data-filter]:focus') !== null)
      return;
    close();
  }}
/>

<aside aria-labelledby={id}>
  <header>
    <h2 {id}>{title}</h2>
    <Button kind="quiet" onclick={close} label={t('ui.do.close')} icon={X} />
  </header>
  <div class="content">{@render children()}</div>
</aside>

<style>
  aside {
    display: flex;
    flex: 0 0 clamp(320px, 38%, 460px);
    flex-direction: column;
    min-height: 0;
    border: 1px solid var(--line);
    border-radius: var(--radius-large);
    background: var(--surface);
  }
  header {
    display: flex;
    align-items: start;
    justify-content: space-between;
    gap: var(--space-2);
    padding: var(--space-2) var(--space-2) var(--space-2) var(--space-4);
    border-bottom: 1px solid var(--line);
  }
  h2 {
    min-width: 0;
    padding-top: 5px;
    overflow-wrap: anywhere;
  }
  .content {
    display: flex;
    flex: 1;
    flex-direction: column;
    gap: var(--space-4);
    overflow: auto;
    padding: var(--space-3) var(--space-4) var(--space-4);
  }
</style>
