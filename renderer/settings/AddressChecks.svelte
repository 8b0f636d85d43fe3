<!-- What a managed machine finds at the new addresses of a change. -->
<script lang="ts">
  import type { AddressCheck } from '../../proto/gen/syncer/control/v1/settings.ts';
  import { describeFailure } from '../lib/failure.ts';
  import { language } from '../lib/language.svelte.ts';

  const { checks, error }: { checks: readonly AddressCheck[] | undefined; error: unknown } =
    $props();
  const { t } = language;
  const tones: Readonly<Record<string, string>> = { ok: 'good', failed: 'bad' };
</script>

<div class="section" role="status">
  {#if error !== undefined}
    <p class="note" data-tone="bad">{describeFailure(error, t).text}</p>
  {:else if checks === undefined}
    <p class="quiet">{t('ui.settings.checking')}</p>
  {/if}
  {#each checks ?? [] as check, index (index)}
    <p class="note" data-tone={tones[check.result]}>{t('remote.check', { ...check })}</p>
  {/each}
</div>
