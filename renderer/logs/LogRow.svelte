<!-- One line of the log: time, level, component, message, and its fields by name. -->
<script lang="ts">
  import Sign from '../components/Sign.svelte';
  import type { Tone } from '../components/tone.ts';
  import { clock } from '../lib/daemon-state.svelte.ts';
  import { formatTime, formatUtc } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import { levels, type KeptLine } from './log-tail.svelte.ts';

  const { kept }: { kept: KeptLine } = $props();
  const { t } = language;
  const tones: Readonly<Record<string, Tone>> = { warn: 'warn', error: 'bad', fatal: 'bad' };
  const { line, fields } = $derived(kept);
  const tone = $derived(tones[line.level]);
  const level = $derived(levels.find((name) => name === line.level));
</script>

{#if line.dropped > 0}
  <p class="dropped quiet">{t('ui.logs.dropped', { count: line.dropped })}</p>
{/if}
<div class="line" data-tone={tone}>
  <time class="quiet num" title={formatUtc(line.timeMs)}>
    {formatTime(line.timeMs, clock.todayMs, language.locale)}
  </time>
  <span class="row tight" class:quiet={tone === undefined} class:toned={tone !== undefined}>
    {#if tone !== undefined}<Sign {tone} />{/if}
    {level === undefined ? line.level : t(`ui.logs.of-level.${level}`)}
  </span>
  <span class="quiet truncate">{line.part}</span>
  <div class="message">
    <span>{line.message}</span>
    {#each fields as [name, value], index (index)}
      {#if value.includes('\n')}
        <details>
          <summary class="small quiet">{name}</summary>
          <pre class="mono">{value}</pre>
        </details>
      {:else}
        <span class="small second">
          <span class="quiet">{name}</span> <bdi class="medium">{value}</bdi>
        </span>
      {/if}
    {/each}
  </div>
</div>

<style>
  .line {
    display: grid;
    grid-template-columns: minmax(58px, max-content) 80px 92px minmax(0, 1fr);
    align-items: start;
    gap: 0 var(--space-3);
    padding: var(--space-1) var(--space-4);
    content-visibility: auto;
    contain-intrinsic-height: auto 20px;
  }
  .line:hover {
    background: var(--surface-hover);
  }
  .line[data-tone='bad'] {
    background: var(--tone-soft);
  }
  .dropped {
    padding: var(--space-1) var(--space-4);
  }
  .message {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    gap: 0 var(--space-3);
    overflow-wrap: anywhere;
  }
  details[open] {
    flex-basis: 100%;
  }
  summary {
    line-height: 24px;
  }
  pre {
    margin: 0;
    white-space: pre-wrap;
  }
  @media (width <= 520px) {
    .line {
      grid-template-columns: max-content 80px minmax(0, 1fr);
    }
    .message {
      grid-column: 1 / -1;
    }
  }
</style>
