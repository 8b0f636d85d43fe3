<!-- The sign of a page in the side bar; its name is beside it. -->
<script lang="ts">
  import type { pages } from '../lib/router.svelte.ts';

  const { page }: { page: (typeof pages)[number] } = $props();
  const paths = {
    overview: 'M2.5 2.5H7V7H2.5zM9 2.5h4.5V7H9zM2.5 9H7v4.5H2.5zM9 9h4.5v4.5H9z',
    services: 'M8 2l6 3-6 3-6-3zM2 8l6 3 6-3M2 11l6 3 6-3',
    instances: 'M2.5 3h11v4h-11zM2.5 9h11v4h-11zM5 5h1M5 11h1',
    clusters: 'M6 2h4v3H6zM1.5 11h4v3h-4zM10.5 11h4v3h-4zM8 5v3M3.5 11V8h9v3',
    held: 'M4 2h8M4 14h8M5 2c0 3.5 6 8.5 6 12M11 2c0 3.5-6 8.5-6 12',
    activity: 'M1.5 8h3l2-5 3 10 2-5h3',
    diagnostics:
      'M8 1.8l5.2 2v4c0 3.2-2.2 5.3-5.2 6.4-3-1.1-5.2-3.2-5.2-6.4v-4zM5.6 8l1.8 1.8 3.2-3.6',
    logs: 'M3 3.5h10M3 6.5h6M3 9.5h10M3 12.5h4',
    settings: 'M2 4.5h6M11 4.5h3M9.5 3v3M2 11.5h3M8 11.5h6M6.5 10v3',
  };
</script>

<svg viewBox="0 0 16 16" width="16" height="16" aria-hidden="true"><path d={paths[page]} /></svg>

<style>
  svg {
    flex: none;
    fill: none;
    stroke: currentcolor;
    stroke-linecap: round;
    stroke-linejoin: round;
    stroke-width: 1.3;
    opacity: 0.75;
  }
</style>
