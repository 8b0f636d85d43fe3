<!-- The name of a site above its column, which sorts by it, with its problem or else the kind of its registry. -->
<script lang="ts">
  import { renderText } from '../../proto/status/health.ts';
  import type { SiteState } from '../../proto/status/site-state.ts';
  import Name from '../components/Name.svelte';
  import Sign from '../components/Sign.svelte';
  import SortButton from '../components/table/SortButton.svelte';
  import { clock } from '../lib/daemon-state.svelte.ts';
  import { formatBriefly } from '../lib/format.ts';
  import { registryLabel } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import { siteColumn } from './cells.ts';

  interface Props {
    name: string;
    isOwn: boolean;
    state: SiteState | undefined;
  }
  const { name, isOwn, state }: Props = $props();
  const { t } = language;
</script>

{#snippet text()}<b class="truncate" title={name}><Name text={name} /></b>{/snippet}

<span class="sort"><SortButton by={siteColumn(name)} {text} tabindex={-1} /></span>
{#if isOwn}
  <span class="own medium">{t('ui.services.this-site')}</span>
{:else if state?.tone === 'good'}
  <span class="truncate">{registryLabel(state.peer?.registryKind ?? '')}</span>
{:else if state !== undefined}
  <span
    class="row medium toned"
    data-tone={state.tone}
    title={renderText(state.text, t, clock.daemonMs)}
  >
    <Sign tone={state.tone} size={12} />
    <span class="truncate">
      {renderText(state.word, t, 0)}
      {#if state.tone === 'silent' && state.sinceMs !== undefined}
        {formatBriefly(clock.daemonMs - state.sinceMs, t)}
      {/if}
    </span>
  </span>
{/if}

<style>
  .sort > :global(button) {
    display: flex;
    width: 100%;
  }
  b {
    color: var(--text);
  }
  .own {
    color: var(--accent);
  }
  .row {
    gap: var(--space-1);
  }
</style>
