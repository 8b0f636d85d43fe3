<!-- Leads on where the wizard was skipped, so that no syncer runs and no page has anything to show. -->
<script lang="ts">
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import TrySamples from '../samples/TrySamples.svelte';

  const { onstart }: { onstart: () => void } = $props();
  const { t } = language;
</script>

<Card title={t('ui.process.not-set-up')} padded>
  <div class="section">
    <p class="second">{t('ui.process.not-set-up-about')}</p>
    <div class="tools">
      <Button kind="main" href={formatRoute({ page: 'wizard', query: {} })}>
        {t('ui.process.set-up')}
      </Button>
      <TrySamples />
      <Button href={formatRoute({ page: 'settings', query: {} })}>
        {t('ui.process.change-settings')}
      </Button>
      <Button onclick={onstart}>{t('ui.process.start')}</Button>
    </div>
  </div>
</Card>
