<!-- Asks for the passphrase of the key that orders sites back to their former version. The plan follows. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { codeOf } from '../../proto/actions/action.ts';
  import { goBack } from '../../proto/actions/go-back.ts';
  import { defaultObserveMs } from '../../proto/actions/switch-version.ts';
  import Button from '../components/Button.svelte';
  import Dialog from '../components/Dialog.svelte';
  import TextField from '../components/TextField.svelte';
  import { describeFailure } from '../lib/failure.ts';
  import { language } from '../lib/language.svelte.ts';
  import type { Shell } from '../program/opened-program.ts';
  import type { ChoiceProps } from './offers.ts';

  const { shell, count, onchoose, oncancel }: ChoiceProps & { shell: Shell } = $props();
  const { t } = language;
  /** An order that no syncer accepts. Signing it shows a wrong passphrase before the plan. */
  const blank = { site: '', node: '', from: '', to: '', challenge: '' };
  let publicKey = $state<string>();
  let passphrase = $state('');
  let isBusy = $state(false);
  let error = $state.raw<unknown>();

  async function attempt(work: () => Promise<unknown>): Promise<void> {
    [isBusy, error] = [true, undefined];
    try {
      await work();
    } catch (thrown) {
      if (codeOf(thrown) !== 'request.cancelled') error = thrown;
    }
    isBusy = false;
  }
  const findKey = (step: 'show' | 'restore') =>
    attempt(async () => ({ publicKey } = await shell.upgradeKey({ step })));
  onMount(() => void findKey('show'));

  async function next(): Promise<void> {
    const [{ signOrder }, typed] = [shell, passphrase];
    await signOrder({ order: blank, passphrase: typed });
    onchoose(
      goBack({
        signOrder: (order) => signOrder({ order, passphrase: typed }),
        observeMs: defaultObserveMs,
      }),
    );
  }
</script>

<Dialog
  ofSeveralSites
  title={t('ui.upgrade.back-title', { count })}
  verb={t('ui.many.setting.next')}
  busy={isBusy}
  blocked={passphrase === ''}
  onconfirm={() => void attempt(next)}
  {oncancel}
>
  <p class="second">{t('ui.upgrade.back-about')}</p>
  {#if publicKey === ''}
    <div class="tools">
      <Button onclick={() => void findKey('restore')}>{t('ui.upgrade.restore')} …</Button>
    </div>
  {:else}
    <TextField
      type="password"
      label={t('ui.upgrade.passphrase', { which: 'known' })}
      bind:value={passphrase}
    />
  {/if}
  {#if error !== undefined}
    {@const { text, remedy } = describeFailure(error, t)}
    <p class="note" data-tone="bad" role="alert">{text} {remedy}</p>
  {/if}
</Dialog>
