<!-- A box of the topology at its place. Only a problem tints it. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { hasProblem } from '../../proto/status/site-state.ts';
  import type { Tone } from '../components/tone.ts';
  import type { Rect } from './geometry.ts';

  interface Props {
    at: Rect;
    kind?: 'large' | 'low' | 'own' | 'vacant';
    tone?: Tone;
    href?: string | undefined;
    children: Snippet;
  }
  const { at, kind = 'large', tone = 'good', href, children }: Props = $props();
</script>

<svelte:element
  this={href === undefined ? 'div' : 'a'}
  {href}
  class={['box', kind, { problem: hasProblem({ tone }) }]}
  data-tone={tone}
  style:left="{at.x}px"
  style:top="{at.y}px"
  style:width="{at.width}px"
  style:height="{at.height}px"
>
  {@render children()}
</svelte:element>

<style>
  .box {
    position: absolute;
    display: flex;
    flex-direction: column;
    overflow: clip;
    border: 1px solid var(--line-box);
    border-radius: var(--radius-large);
    background: var(--surface-raised);
    box-shadow: var(--shadow-box);
    color: var(--text);
    font-weight: 400;
    text-decoration: none;
    white-space: nowrap;
  }
  .low {
    flex-direction: row;
    align-items: center;
    gap: 9px;
    padding: 0 10px;
    background: var(--surface);
    box-shadow: none;
  }
  .own {
    border-color: var(--accent);
  }
  .vacant {
    align-items: center;
    justify-content: center;
    gap: 6px;
    border: 1px dashed var(--line-strong);
    background: none;
    box-shadow: none;
  }
  .problem {
    border-color: var(--tone-sign);
    background: var(--tone-soft);
  }
  .problem[data-tone='unknown'] {
    border: 1px dashed var(--line-strong);
    background: var(--surface);
  }
  a:hover {
    box-shadow: 0 0 0 3px var(--accent-line);
  }
</style>
