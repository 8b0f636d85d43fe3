<!-- Asks which version to send, and has it signed. The plan follows. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { defaultObserveMs, type SignOrder } from '../../proto/actions/switch-version.ts';
  import { upgrade } from '../../proto/actions/upgrade.ts';
  import Dialog from '../components/Dialog.svelte';
  import TextField from '../components/TextField.svelte';
  import { describeFailure } from '../lib/failure.ts';
  import { language } from '../lib/language.svelte.ts';
  import type { OpenedProgram, Shell } from '../program/opened-program.ts';
  import ProgramChoice from '../program/ProgramChoice.svelte';
  import UpgradeKey from '../program/UpgradeKey.svelte';
  import type { ChoiceProps } from './offers.ts';

  const { shell, count, onchoose, oncancel }: ChoiceProps & { shell: Shell } = $props();
  const { t } = language;
  let program = $state.raw<OpenedProgram>();
  let publicKey = $state<string>();
  let passphrase = $state('');
  let isBusy = $state(false);
  let error = $state.raw<unknown>();
  onMount(() => {
    shell.upgradeKey({ step: 'show' }).then(
      (key) => ({ publicKey } = key),
      (thrown: unknown) => (error = thrown),
    );
  });

  async function next(): Promise<void> {
    if (program === undefined) return;
    [isBusy, error] = [true, undefined];
    try {
      const signed = await shell.signProgram({
        sha256: program.sha256,
        passphrase: passphrase || undefined,
      });
      const [{ signOrder: sign }, typed] = [shell, passphrase];
      const signOrder: SignOrder | undefined =
        typed === '' ? undefined : (order) => sign({ order, passphrase: typed });
      onchoose(upgrade({ program, signed, signOrder, observeMs: defaultObserveMs }));
    } catch (thrown) {
      error = thrown;
    }
    isBusy = false;
  }
</script>

<Dialog
  ofSeveralSites
  title={t('ui.upgrade.title', { count })}
  verb={t('ui.many.setting.next')}
  busy={isBusy}
  blocked={program === undefined || (passphrase === '' && !program.isSigned)}
  onconfirm={() => void next()}
  {oncancel}
>
  <p class="second">{t('ui.upgrade.about')}</p>
  <ProgramChoice {shell} bind:program />
  {#if program?.isSigned === true}<p class="small second">{t('ui.upgrade.signed')}</p>{/if}
  {#if publicKey !== undefined && publicKey !== ''}
    <TextField
      type="password"
      label={t('ui.upgrade.passphrase', { which: 'known' })}
      bind:value={passphrase}
    />
  {/if}
  {#if publicKey !== undefined && (publicKey !== '' || program?.isSigned !== true)}
    <UpgradeKey {shell} bind:publicKey />
  {/if}
  {#if error !== undefined}
    {@const { text, remedy } = describeFailure(error, t)}
    <p class="note" data-tone="bad" role="alert">{text} {remedy}</p>
  {/if}
</Dialog>
