<!-- The registry, whose address is tried while it is typed, and the name of the site. -->
<script lang="ts">
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute, router } from '../lib/router.svelte.ts';
  import { continuation } from './continuation.svelte.ts';
  import ContinueButton from './ContinueButton.svelte';
  import { draft } from './draft.svelte.ts';
  import Field from './Field.svelte';
  import type { Check } from './probe.svelte.ts';
  import RegistryField from './RegistryField.svelte';
  import { start } from './start.svelte.ts';
  import StepForm from './StepForm.svelte';

  const { t } = language;
  const host = getHost();
  draft.isWorkstation = false;

  function takeKind(kind: string | undefined): void {
    if (kind !== undefined && draft.lockOf('registry.kind') === undefined)
      draft.registryKind = kind;
  }

  /** Whoever comes back to a failed check sees its reason. */
  const hasFailedBefore = draft.checks.registry === 'failed';
  let field = $state<{ acceptProposal(): void }>();
  const submit = continuation('registry', () =>
    draft.recovery.isChosen ? start.begin(host) : router.go('wizard', { step: 'pool' }),
  );

  function next(): void {
    field?.acceptProposal();
    submit();
  }

  const replicaRoute = formatRoute({
    page: 'wizard',
    query: { step: 'pool', skipped: 'registry' },
  });
</script>

<StepForm
  step="registry"
  title={t('ui.wizard.ask.registry')}
  sentence={t('ui.wizard.about.registry')}
  onsubmit={next}
>
  <RegistryField
    bind:this={field}
    isOwn
    isProposed={draft.isAddressProposed && !hasFailedBefore}
    oncheck={(check: Check) => (draft.checks.registry = check)}
    label={t('ui.wizard.registry.address')}
    placeholder="http://127.0.0.1:30100"
    bind:typed={draft.registryAddress}
    bind:account={draft.account}
    bind:password={draft.password}
    onkind={takeKind}
    onports={(found: Readonly<Record<string, string>>) => (draft.foundAddresses = found)}
  />
  {#if draft.registryKind === 'kubernetes' && draft.inForce('registry.kind') !== 'kubernetes'}
    <div class="note">
      <p>{t('ui.wizard.registry.isolated')}</p>
      <p class="small quiet">{t('ui.wizard.registry.isolated-detail')}</p>
    </div>
  {/if}
  <div class="name">
    <Field
      key="clusterName"
      label={t('ui.wizard.pool.name')}
      hint={t('ui.wizard.registry.name-hint')}
      bind:value={draft.clusterName}
    />
  </div>
  {#if !draft.recovery.isChosen}
    <a class="small" href={replicaRoute} onclick={() => (draft.pool = 'code')}>
      {t('ui.wizard.registry.replica')}
    </a>
  {/if}
  {#snippet footer()}
    <span class="small quiet">{t('ui.wizard.registry.kinds')}</span>
    <ContinueButton step="registry" onclick={next} />
  {/snippet}
</StepForm>

<style>
  .note,
  .name {
    margin-top: var(--space-3);
  }
  a {
    justify-self: start;
    margin-top: var(--space-1);
  }
</style>
