<!-- Says that the request of a form is under way, or why it has failed. -->
<script lang="ts">
  import Notice from './Notice.svelte';
  import { describeOrderFailure } from '../lib/order.ts';
  import { stateLabel } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import { reveal } from '../lib/reveal.ts';
  import type { Step } from '../lib/step.svelte.ts';

  const { step, busy }: { step: Step; busy?: string } = $props();
</script>

{#if step.isBusy && busy !== undefined}
  <div {@attach reveal}><Notice tone="busy" word={stateLabel('pending')} text={busy} /></div>
{:else if step.error !== undefined}
  <div {@attach reveal}>
    <Notice
      tone="bad"
      word={stateLabel('failed')}
      {...describeOrderFailure(step.error, language.t)}
    />
  </div>
{/if}
