<!-- A new pool, or an existing one: by the code of an invitation, or by an address. -->
<script lang="ts">
  import { flagsOf } from '../../proto/flags.ts';
  import type { ProbeResult } from '../../proto/probes/result.ts';
  import Button from '../components/Button.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { router } from '../lib/router.svelte.ts';
  import AddressField from './AddressField.svelte';
  import Checked from './Checked.svelte';
  import CodeField from './CodeField.svelte';
  import { continuation } from './continuation.svelte.ts';
  import ContinueButton from './ContinueButton.svelte';
  import { draft } from './draft.svelte.ts';
  import { isAddressInvitation } from './invitation.ts';
  import Option from './Option.svelte';
  import Ports from './Ports.svelte';
  import { start } from './start.svelte.ts';
  import StepForm from './StepForm.svelte';

  const { t } = language;
  const host = getHost();
  const isFixed = $derived(draft.lockOf('gossip.join') !== undefined);
  const isLast = $derived(!draft.steps.includes('syncers'));
  const isRegistrySkipped = $derived(router.get('skipped') === 'registry');
  const hasSameName = $derived(
    !draft.isReplica && !isRegistrySkipped && draft.invitation?.detail.site === draft.site,
  );

  // An open pool invites with its address, and people paste that where a code belongs.
  $effect(() => {
    if (draft.pool !== 'code' || draft.isWorkstation || !isAddressInvitation(draft.typedCode))
      return;
    draft.typedAddresses = draft.typedCode;
    draft.typedCode = '';
    draft.pool = 'address';
  });

  $effect(() => {
    if (draft.pool !== 'code') return;
    if (draft.invitation === undefined) draft.checks.pool = 'unchecked';
    else draft.checks.pool = hasSameName ? 'failed' : 'passed';
  });

  const next = continuation('pool', () => {
    if (isLast) start.begin(host);
    else router.go('wizard', { step: isRegistrySkipped ? 'registry' : 'syncers' });
  });

  const option = (pool: typeof draft.pool) => ({
    group: 'pool',
    title: t(`ui.wizard.choice.${pool}`),
    about: t(
      draft.isWorkstation && pool === 'new'
        ? 'ui.wizard.workstation.new-about'
        : `ui.wizard.choice.${pool}-about`,
    ),
    checked: draft.pool === pool,
    disabled: isFixed,
    onchoose: () => (draft.pool = pool),
  });
</script>

<StepForm
  step="pool"
  title={t(draft.isWorkstation ? 'ui.wizard.workstation.pool' : 'ui.wizard.question.pool')}
  sentence={t(draft.isWorkstation ? 'ui.wizard.workstation.pool-about' : 'ui.wizard.about.pool')}
  onsubmit={next}
>
  <div class="options" role="radiogroup" aria-label={t('ui.wizard.name.pool')}>
    <Option {...option('new')} />
    <Option {...option('code')}>
      <CodeField
        bind:value={draft.typedCode}
        usedCode={start.usedCode}
        onconfirmed={(code: string, result: ProbeResult) => (draft.preview = { code, result })}
      />
      {#if draft.isWorkstation && draft.invitation?.found === 'replica'}
        <Checked tone="bad" text={t('ui.wizard.workstation.replica-code')} />
      {:else if hasSameName}
        <Checked
          tone="warn"
          text={t('errors.invite.own-name.text', { site: draft.site })}
          remedy={t('ui.wizard.code.same-name-remedy')}
        />
      {/if}
    </Option>
    <!-- Only a closed pool has managers. -->
    {#if !draft.isWorkstation}
      <Option {...option('address')} flag={flagsOf('gossip.join')[0]}><AddressField /></Option>
    {/if}
  </div>
  <Ports />
  {#snippet footer()}
    <Button
      onclick={() => router.go('wizard', { step: draft.isWorkstation ? 'name' : 'registry' })}
    >
      {t('ui.wizard.back')}
    </Button>
    <ContinueButton step="pool" verb={isLast ? 'start' : 'continue'} onclick={next} />
  {/snippet}
</StepForm>

<style>
  .options {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-3);
  }
</style>
