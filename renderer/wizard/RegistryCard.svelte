<!-- The registry that has answered, with the figures that it gives, or with the fields for its login. -->
<script lang="ts">
  import type { ProbeResult } from '../../proto/probes/result.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import KindMark from '../components/KindMark.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import { formatCount, formatDelay } from '../lib/format.ts';
  import { registryLabel } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import LoginFields from './LoginFields.svelte';

  interface Props {
    result: ProbeResult;
    account: string;
    password: string;
    /** The registry of this syncer, whose flags may fix the login. */
    isOwn: boolean;
  }
  let { result, account = $bindable(), password = $bindable(), isOwn }: Props = $props();
  const { t } = language;
  const { found: kind, detail } = $derived(result);
  let wantsLogin = $state(account !== '');
  const hasLogin = $derived(wantsLogin || detail.login === 'needed');
  const counts = $derived(
    (['services', 'instances'] as const).flatMap((name) =>
      detail[name] === undefined ? [] : [{ name, count: Number(detail[name]) }],
    ),
  );
</script>

<Card>
  <div class="row head">
    <KindMark {kind} />
    <div>
      <h2>{`${registryLabel(kind)} ${detail.version ?? ''}`.trim()}</h2>
      {#if detail.login !== undefined}
        <p class="small quiet">
          {t(
            detail.login === 'needed' ? 'ui.wizard.registry.login' : 'ui.wizard.registry.no-login',
          )}
        </p>
      {/if}
    </div>
    <span class="row end">
      {#if detail.login === undefined && !hasLogin}
        <Button kind="quiet" size="low" onclick={() => (wantsLogin = true)}>
          {t('ui.wizard.registry.add-login')}
        </Button>
      {/if}
      <StateBadge tone="good" word={t('ui.wizard.registry.recognised')} chip />
    </span>
  </div>
  {#if hasLogin}
    <div class="body"><LoginFields {isOwn} bind:account bind:password /></div>
  {:else}
    <div class="body figures">
      {#each counts as { name, count } (name)}
        {@render figure(
          formatCount(count, language.locale),
          t(`ui.wizard.registry.${name}`, { count }),
        )}
      {/each}
      {@render figure(
        formatDelay(Number(detail.tookMs), language.locale),
        t('ui.wizard.registry.took'),
      )}
    </div>
  {/if}
</Card>

{#snippet figure(value: string, unit: string)}
  <p><b class="num">{value}</b> <span class="small quiet">{unit}</span></p>
{/snippet}

<style>
  .head {
    gap: 10px;
    padding: var(--space-3);
  }
  .body {
    display: grid;
    gap: var(--space-3);
    padding: 10px var(--space-3);
    border-top: 1px solid var(--line);
    border-radius: 0 0 var(--radius-large) var(--radius-large);
    background: var(--surface-sunken);
  }
  .figures {
    grid-template-columns: repeat(3, 1fr);
    padding-inline-start: 54px;
  }
  p:has(b) {
    display: grid;
  }
  b {
    font: var(--type-heading);
  }
</style>
