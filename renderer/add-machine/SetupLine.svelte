<!-- A command for copying. Lines break between its words, so that no flag is cut at a hyphen. -->
<script lang="ts">
  const { line }: { line: string } = $props();
</script>

<!-- It scrolls, so the keyboard has to reach it. -->
<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<code tabindex="0">
  {#each line.split(/(?<= )/) as word, at (at)}<span class:flag={word.startsWith('--')}>
      {word}
    </span>{/each}
</code>

<style>
  code {
    flex: 1;
    min-width: 0;
    max-height: 6lh;
    overflow-y: auto;
    overflow-wrap: anywhere;
    white-space: pre-wrap;
    user-select: all;
  }
  .flag {
    white-space: pre;
  }
</style>
