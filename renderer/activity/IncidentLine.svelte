<!-- One incident, or a group of them, in a line. What is over is grey. -->
<script lang="ts">
  import { isOpen, type Group, type Recorded } from '../../proto/status/incidents.ts';
  import Sign from '../components/Sign.svelte';
  import { clock } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { describeGroup } from './incident-words.ts';

  const { group }: { group: Group<Recorded> } = $props();
  const { tone, title, detail, when } = $derived(describeGroup(group, language.t, clock.todayMs));
</script>

<span class="line">
  <span class="sign"><Sign {tone} size={14} muted={!isOpen(group[0])} /></span>
  <span class="medium">{title}</span>
  <span class="detail quiet">{detail}</span>
  <span class="when quiet num">{when}</span>
</span>

<style>
  .line {
    display: grid;
    flex: 1;
    grid-template-columns: 14px minmax(0, 5fr) minmax(0, 7fr) minmax(104px, max-content);
    gap: 0 var(--space-3);
    padding-block: var(--space-2) 7px;
    overflow-wrap: anywhere;
  }
  .sign {
    display: flex;
    align-items: center;
    height: 20px;
  }
  .when {
    text-align: end;
  }
  @media (width <= 820px) {
    .line {
      grid-template-columns: 14px minmax(0, 1fr) max-content;
    }
    .detail {
      grid-area: 2 / 2 / 3 / -1;
    }
  }
</style>
