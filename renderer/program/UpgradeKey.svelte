<!-- This workstation's key for upgrades: its public key and its backup, or the fields that create it. -->
<script lang="ts">
  import { codeOf } from '../../proto/actions/action.ts';
  import Button from '../components/Button.svelte';
  import TextField from '../components/TextField.svelte';
  import { copyText } from '../lib/copy-text.ts';
  import { describeFailure } from '../lib/failure.ts';
  import { language } from '../lib/language.svelte.ts';
  import { reveal } from '../lib/reveal.ts';
  import type { Shell } from './opened-program.ts';

  let { shell, publicKey = $bindable() }: { shell: Shell; publicKey: string } = $props();
  const { t } = language;
  const typed = $state({ passphrase: '', again: '' });
  let error = $state.raw<unknown>();
  let needsBackup = $state(false);

  async function take(step: 'create' | 'restore' | 'back-up'): Promise<void> {
    error = undefined;
    try {
      ({ publicKey } = await shell.upgradeKey({ step, passphrase: typed.passphrase }));
      [needsBackup, typed.passphrase, typed.again] = [step === 'create', '', ''];
    } catch (thrown) {
      if (codeOf(thrown) !== 'request.cancelled') error = thrown;
    }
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
    <Button size="low" onclick={() => void take('back-up')}>{t('ui.upgrade.back-up')} …</Button>
  </div>
  {#if needsBackup}<p class="note" data-tone="warn" role="status">
      {t('ui.upgrade.needs-backup')}
    </p>{/if}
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
  code {
    flex: 1;
  }
</style>
