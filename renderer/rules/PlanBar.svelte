<!-- In a narrow window the plan is below the rules. This bar keeps its sum in view, and leads to it. -->
<script lang="ts">
  import Button from '../components/Button.svelte';
  import Sign from '../components/Sign.svelte';
  import type { Tone } from '../components/tone.ts';
  import { language } from '../lib/language.svelte.ts';

  const { tone, text, onshow }: { tone: Tone; text: string; onshow: () => void } = $props();
</script>

<div class="bar">
  <Sign {tone} size={14} />
  <p class="medium" role="status">{text}</p>
  <Button onclick={onshow}>{language.t('ui.rules.plan.show')}</Button>
</div>

<style>
  .bar {
    position: sticky;
    inset-block-end: 0;
    display: flex;
    align-items: center;
    gap: var(--space-2);
    margin: 0 calc(-1 * var(--page-inset)) calc(-1 * var(--space-4));
    padding: var(--space-2) var(--page-inset);
    border-top: 1px solid var(--line);
    background: var(--surface-sunken);
  }
  p {
    flex: 1;
  }
  /* The bar must not cover what has the focus. */
  :global(main):has(.bar) {
    scroll-padding-bottom: 72px;
  }
</style>
