<!-- One dot per syncer: a ringed one leads, a hollow one does not answer. -->
<script lang="ts">
  import type { Syncer } from '../../proto/status/site-state.ts';
  import { language } from '../lib/language.svelte.ts';

  interface Props {
    readonly syncers: readonly Syncer[];
    /** Hides the dots from screen readers, where the text beside them says the same. */
    readonly decorative?: boolean;
  }
  const { syncers, decorative = false }: Props = $props();
  const { t } = language;
  const step = 12;
  const label = $derived(
    t('ui.topology.dots', {
      count: syncers.length,
      silent: syncers.filter(({ answers }) => !answers).length,
      leader: syncers.find(({ leads }) => leads)?.name ?? '',
      led: syncers.some(({ leads }) => leads),
    }),
  );
</script>

{#if syncers.length > 0}
  <svg
    width={syncers.length * step}
    height={step}
    role="img"
    aria-label={decorative ? undefined : label}
    aria-hidden={decorative}
  >
    {#if !decorative}<title>{label}</title>{/if}
    {#each syncers as { leads, answers }, index (index)}
      {@const cx = (index + 0.5) * step}
      {#if leads}<circle class="ring" {cx} cy="6" r="5.25" />{/if}
      <circle class={answers ? 'dot' : 'ring'} {cx} cy="6" r={answers ? 3 : 2.9} />
    {/each}
  </svg>
{/if}

<style>
  svg {
    flex: none;
    color: var(--text-quiet);
  }
  .dot {
    fill: currentColor;
  }
  .ring {
    fill: none;
    stroke: currentColor;
    stroke-width: 1.2;
  }
</style>
