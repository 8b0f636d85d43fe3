<!-- A line with so many arrowheads, and its meaning, for a legend. -->
<script lang="ts">
  import LinkLine from './LinkLine.svelte';

  const { heads, text }: { heads: 0 | 1 | 2; text: string } = $props();
  const line = { start: { x: 0, y: 4 }, end: { x: 30, y: 4 }, curve: [10, 20] } as const;
</script>

<span class="row tight">
  <svg width="30" height="8" aria-hidden="true">
    <LinkLine {line} look={{ tone: undefined, arrivesHere: heads > 1, arrivesThere: heads > 0 }} />
  </svg>
  {text}
</span>
