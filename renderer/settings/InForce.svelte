<!-- What protects this site now. It stands before the fields of Security, most of which are rightly empty. -->
<script lang="ts">
  import type { ConfigState } from '../../proto/gen/syncer/control/v1/control.ts';
  import Card from '../components/Card.svelte';
  import Sign from '../components/Sign.svelte';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { protections } from './in-force.ts';

  const { config }: { config: ConfigState } = $props();
  const { t } = language;
  const current = $derived(
    daemonState.connection.state === 'connected' ? daemonState.state : undefined,
  );
  const endsMs = $derived(current?.pool?.certificateEndsMs);
</script>

<Card title={t('ui.settings.in-force.title')}>
  <dl>
    {#each protections(current, config) as { subject, tone, text } (subject)}
      <div>
        <dt class="row medium"><Sign {tone} />{t(`ui.settings.protected.${subject}`)}</dt>
        <dd class="second">
          {t(text)}
          {#if subject === 'sites' && current?.pool?.standing === 'closed' && endsMs !== undefined}
            {t('ui.settings.in-force.renewed', {
              date: new Date(endsMs).toLocaleDateString(language.locale, { dateStyle: 'medium' }),
            })}
          {/if}
        </dd>
      </div>
    {/each}
  </dl>
</Card>

<style>
  div {
    display: grid;
    grid-template-columns: 140px minmax(0, 1fr);
    align-items: start;
    gap: var(--space-4);
    padding: 10px var(--space-4);
    border-top: 1px solid var(--line);
  }
</style>
