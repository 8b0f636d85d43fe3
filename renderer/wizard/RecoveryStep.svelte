<!-- The recovery file of a lost workstation, and how this machine finds its sites. -->
<script lang="ts">
  import { codeOf } from '../../proto/actions/action.ts';
  import Button from '../components/Button.svelte';
  import TextField from '../components/TextField.svelte';
  import { getHost } from '../lib/context.ts';
  import { describeFailure } from '../lib/failure.ts';
  import { language } from '../lib/language.svelte.ts';
  import { reveal } from '../lib/reveal.ts';
  import { router } from '../lib/router.svelte.ts';
  import Checked from './Checked.svelte';
  import { draft } from './draft.svelte.ts';
  import Option from './Option.svelte';
  import Ports from './Ports.svelte';
  import { start } from './start.svelte.ts';
  import StepForm from './StepForm.svelte';

  const { t } = language;
  const host = getHost();
  const { recovery } = draft;
  if (!recovery.isChosen)
    [recovery.isChosen, draft.isWorkstation, draft.pool] = [true, true, 'new'];
  let passphrase = $state('');
  let isBusy = $state(false);
  let error = $state.raw<unknown>();
  const isComplete = $derived(passphrase !== '' && draft.isAnswered('recovery'));

  async function attempt(run: () => Promise<void>): Promise<void> {
    [isBusy, error] = [true, undefined];
    try {
      await run();
    } catch (thrown) {
      if (codeOf(thrown) !== 'request.cancelled') error = thrown;
    }
    isBusy = false;
  }

  const choose = () =>
    attempt(async () => {
      recovery.file = (await host.desktop?.chooseRecoveryFile({}))?.name ?? '';
    });

  const next = () =>
    attempt(async () => {
      const lost = isComplete ? await host.desktop?.unlockRecoveryFile({ passphrase }) : undefined;
      if (lost === undefined) return;
      [draft.clusterName, draft.isWorkstation] = [lost.site, lost.workstation];
      if (lost.workstation) start.begin(host);
      else router.go('wizard', { step: 'registry' });
    });

  const option = (way: typeof recovery.way) => ({
    group: 'way',
    title: t(`recovery.ui.way.${way}`),
    about: t(`recovery.ui.way.${way}-about`),
    checked: recovery.way === way,
    onchoose: () => (recovery.way = way),
  });
</script>

<StepForm
  step="recovery"
  title={t('recovery.ui.begin')}
  sentence={t('recovery.ui.begin-about')}
  onsubmit={() => void next()}
>
  <div class="pair">
    <div class="file">
      <span class="medium truncate">{recovery.file || t('recovery.ui.title')}</span>
      <Button size="high" onclick={() => void choose()}>{t('recovery.ui.choose')} …</Button>
    </div>
    <TextField
      type="password"
      label={t('ui.upgrade.passphrase', { which: 'known' })}
      bind:value={passphrase}
    />
  </div>
  {#if error !== undefined}
    <div role="alert" {@attach reveal}><Checked tone="bad" {...describeFailure(error, t)} /></div>
  {/if}
  <div class="options" role="radiogroup" aria-label={t('recovery.ui.way.title')}>
    <Option {...option('site')} flag="--via">
      <TextField
        bare
        label={t('recovery.ui.address')}
        placeholder="sync.example.com:30191"
        bind:value={recovery.address}
      />
    </Option>
    <Option {...option('hub')} />
  </div>
  <Ports />
  {#snippet footer()}
    <Button onclick={() => router.go('wizard', { step: 'welcome' })}>{t('ui.wizard.back')}</Button>
    <span class="end">
      <Button kind="main" disabled={!isComplete || isBusy} onclick={() => void next()}>
        {t('ui.wizard.continue')}
      </Button>
    </span>
  {/snippet}
</StepForm>

<style>
  .pair,
  .options {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-3);
  }
  .pair {
    grid-template-columns: repeat(auto-fit, minmax(200px, 1fr));
  }
  .file {
    display: grid;
    align-content: start;
    gap: 6px;
  }
</style>
