<!-- The button that ends a step. After a failed check it says so, and is no longer the filled one. -->
<script lang="ts">
  import Button from '../components/Button.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { draft, type Step } from './draft.svelte.ts';

  interface Props {
    step: Step;
    verb?: 'continue' | 'start';
    onclick: () => void;
  }
  const { step, verb = 'continue', onclick }: Props = $props();
  const isAnswered = $derived(draft.isAnswered(step));
  const hasFailed = $derived(isAnswered && draft.checkOf(step) === 'failed');
</script>

<span class="end">
  <Button kind={hasFailed ? 'plain' : 'main'} disabled={!isAnswered} {onclick}>
    {language.t(
      hasFailed
        ? 'ui.wizard.continue-anyway'
        : verb === 'start'
          ? 'ui.wizard.start'
          : 'ui.wizard.continue',
    )}
  </Button>
</span>
