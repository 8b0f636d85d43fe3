<!-- Who calls a service, as far as the registry here knows. -->
<script lang="ts">
  import type { ServiceUse } from '../../proto/gen/syncer/control/v1/service.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import Failed from '../components/Failed.svelte';
  import Loading from '../components/Loading.svelte';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { whyBox } from '../why/why-box.svelte.ts';

  interface Props {
    use: ServiceUse | undefined;
    error: unknown;
    onretry: () => void;
  }
  const { use, error, onretry }: Props = $props();
  const { t } = language;
</script>

<Card title={t('ui.service.callers.title')} hint={t('ui.service.callers.hint')} divided padded>
  {#if daemonState.connection.state === 'lost'}
    <p class="quiet">{t('impact.callers.unknown')}</p>
  {:else if error !== undefined}
    <Failed what={t('ui.service.callers.title')} {error} {onretry} />
  {:else if use === undefined}
    <p class="quiet"><Loading text={t('ui.service.callers.loading')} brief /></p>
  {:else if use.callers === undefined}
    <p class="quiet">{t('ui.service.callers.unknown')}</p>
  {:else if use.callers.names.length === 0}
    <p class="quiet">{t('ui.service.callers.none')}</p>
  {:else}
    <div class="tools">
      <!-- A caller may be a service, an application or an address. The search knows all three. -->
      {#each use.callers.names as name (name)}
        <Button size="low" onclick={() => whyBox.open(name)}>{name}</Button>
      {/each}
    </div>
  {/if}
</Card>
