<!-- The text in place of something that is not loaded: it is on its way, or why it cannot come. -->
<script lang="ts">
  import { language } from '../lib/language.svelte.ts';
  import { silenceNow } from '../shell/overall-state.ts';

  interface Props {
    /** While it is on its way. */
    text: string;
    /** Of the request. If the daemon answers, `Failed` says what is wrong. */
    error?: unknown;
    /** In a sentence that has what to do beside it. */
    brief?: boolean;
  }
  const { text, error, brief = false }: Props = $props();
  const reason = $derived(silenceNow(language.t));
</script>

{#if reason !== undefined}
  {reason.text}
  {#if !brief}<br />{reason.remedy}{/if}
{:else if error === undefined}
  {text}
{/if}
