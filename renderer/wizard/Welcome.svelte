<!-- The first screen of the desktop program: what it does, and the ways to begin. -->
<script lang="ts">
  import Button from '../components/Button.svelte';
  import mark from '../icon.svg';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { router } from '../lib/router.svelte.ts';
  import TrySamples from '../samples/TrySamples.svelte';
  import { draft } from './draft.svelte.ts';
  import OtherLanguage from './OtherLanguage.svelte';

  const { t } = language;
  const { desktop } = getHost();
  draft.recovery.isChosen = false;

  function setUp(query: Record<string, string> = {}): void {
    // Sample sites that are still starting would replace the wizard.
    void desktop?.endSamples({});
    router.go('wizard', query);
  }
</script>

<div class="welcome">
  <div class="middle">
    <img src={mark} width="56" height="56" alt="" />
    <h1>{t('ui.wizard.welcome.title')}</h1>
    <p class="second">{t('ui.wizard.welcome.sentence')}</p>
    <div class="way">
      <TrySamples kind="main" size="high" />
      <p class="small quiet">{t('ui.wizard.welcome.samples')}</p>
    </div>
    <div class="way">
      <Button size="high" onclick={() => setUp()}>{t('ui.samples.own')}</Button>
      <p class="small quiet">{t('ui.wizard.welcome.own')}</p>
    </div>
    <div class="way">
      <Button size="high" onclick={() => setUp({ step: 'name' })}>
        {t('ui.wizard.welcome.manage')}
      </Button>
      <p class="small quiet">{t('ui.wizard.welcome.manage-about')}</p>
    </div>
  </div>
  <footer class="row">
    <OtherLanguage />
    <span class="end">
      <Button kind="quiet" size="low" onclick={() => setUp({ step: 'recovery' })}>
        {t('recovery.ui.begin')}
      </Button>
    </span>
  </footer>
</div>

<style>
  .welcome {
    display: grid;
    grid-area: 1 / 1 / -1 / -1;
    grid-template-rows: 1fr max-content;
    padding: var(--space-4) var(--space-3);
    overflow-y: auto;
  }
  .middle {
    display: grid;
    max-width: 440px;
    gap: var(--space-3);
    text-align: center;
    text-wrap: balance;
    justify-items: center;
    place-self: center;
  }
  h1 {
    font: var(--type-verdict);
  }
  .way {
    display: grid;
    width: 320px;
    gap: var(--space-2);
    margin-top: var(--space-2);
  }
  .way :global(.button) {
    justify-content: center;
  }
</style>
