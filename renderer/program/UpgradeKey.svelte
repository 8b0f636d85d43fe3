<!-- This workstation's key for upgrades: its public key and its recovery file, or the fields that create it. -->
<script lang="ts">
  import { codeOf } from '../../proto/actions/action.ts';
  import Button from '../components/Button.svelte';
  import TextField from '../components/TextField.svelte';
  import { copyText } from '../lib/copy-text.ts';
  import { describeFailure } from '../lib/failure.ts';
  import { language } from '../lib/language.svelte.ts';
  import { reveal } from '../lib/reveal.ts';
  import type { Shell } from './opened-program.ts';
  import { recoveryFile } from './recovery-file.ts';

  let { shell, publicKey = $bindable() }: { shell: Shell; publicKey: string } = $props();
  const { t } = language;
  const typed = $state({ passphrase: '', again: '' });
  let error = $state.raw<unknown>();
  /** `created`: the passphrase is still known. */
  let phase = $state<'shown' | 'created' | 'asking' | 'saved'>('shown');
  const file = $derived(recoveryFile());

  async function attempt(run: () => Promise<void>): Promise<void> {
    error = undefined;
    try {
      await run();
    } catch (thrown) {
      if (codeOf(thrown) !== 'request.cancelled') error = thrown;
    }
  }

  const take = (step: 'create' | 'restore' | 'back-up') =>
    attempt(async () => {
      ({ publicKey } = await shell.upgradeKey({ step, passphrase: typed.passphrase }));
      phase = step === 'create' ? 'created' : 'shown';
      if (step !== 'create') [typed.passphrase, typed.again] = ['', ''];
    });

  const save = () =>
    attempt(async () => {
      await shell.saveRecoveryFile({ passphrase: typed.passphrase });
      [phase, typed.passphrase, typed.again] = ['saved', '', ''];
    });

  /** Enter would confirm the dialog around it. */
  function saveOnEnter(event: KeyboardEvent): void {
    if (event.key !== 'Enter' || !(event.target instanceof HTMLInputElement)) return;
    event.preventDefault();
    void save();
  }
</script>

{#if publicKey === ''}
  <p class="small second">{t('ui.upgrade.no-key')}</p>
  <div class="pair">
    <TextField
      type="password"
      label={t('ui.upgrade.passphrase', { which: 'new' })}
      bind:value={typed.passphrase}
    />
    <TextField
      type="password"
      label={t('ui.upgrade.passphrase', { which: 'again' })}
      bind:value={typed.again}
    />
  </div>
  <div class="tools" {@attach reveal}>
    <Button
      disabled={typed.passphrase === '' || typed.passphrase !== typed.again}
      onclick={() => void take('create')}
    >
      {t('ui.upgrade.create')}
    </Button>
    <Button kind="quiet" onclick={() => void take('restore')}>{t('ui.upgrade.restore')} …</Button>
  </div>
{:else}
  <div class="row">
    <code class="small quiet truncate" title={publicKey}>{publicKey}</code>
    <Button size="low" kind="quiet" onclick={() => void copyText(publicKey, t)}>
      {t('ui.upgrade.copy')}
    </Button>
    {#if file === 'impossible'}
      <Button size="low" onclick={() => void take('back-up')}>{t('ui.upgrade.back-up')} …</Button>
    {:else if phase !== 'asking'}
      <Button size="low" onclick={() => (phase === 'created' ? void save() : (phase = 'asking'))}>
        {t('recovery.ui.save')} …
      </Button>
    {/if}
  </div>
  {#if phase === 'asking'}
    <div class="pair" role="presentation" onkeydown={saveOnEnter} {@attach reveal}>
      <TextField
        type="password"
        label={t('recovery.ui.passphrase')}
        bind:value={typed.passphrase}
      />
      <div class="tools bottom">
        <Button disabled={typed.passphrase === ''} onclick={() => void save()}>
          {t('recovery.ui.save')} …
        </Button>
      </div>
    </div>
  {:else if phase === 'saved'}
    <p class="note" role="status" {@attach reveal}>{t('recovery.ui.saved')}</p>
  {:else if file === 'impossible' ? phase === 'created' : file === 'missing'}
    <p class="note" data-tone="warn" role="status">
      {t(file === 'missing' ? 'recovery.ui.save-now' : 'ui.upgrade.needs-backup')}
    </p>
  {/if}
{/if}
{#if error !== undefined}
  {@const { text, remedy } = describeFailure(error, t)}
  <p class="note" data-tone="bad" role="alert">{text} {remedy}</p>
{/if}

<style>
  .pair {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(240px, 1fr));
    gap: var(--space-4);
  }
  .bottom {
    align-self: end;
  }
  code {
    flex: 1;
  }
</style>
