<!-- The registry, whose address is tried while it is typed, and the name of the site. -->
<script lang="ts">
  import Button from '../components/Button.svelte';
  import { getHost } from '../lib/context.ts';
  import { describeFailure } from '../lib/failure.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute, router } from '../lib/router.svelte.ts';
  import Checked from './Checked.svelte';
  import { draft } from './draft.svelte.ts';
  import Field from './Field.svelte';
  import { readAddresses } from './invitation.ts';
  import { Probe } from './probe.svelte.ts';
  import RegistryCard from './RegistryCard.svelte';
  import StepForm from './StepForm.svelte';

  const { t } = language;
  const { daemon, desktop } = getHost();
  const probe = new Probe((address) => (desktop ?? daemon).probeRegistry({ address }));
  const addresses = $derived(readAddresses(draft.registryAddress));
  $effect(() => probe.check(addresses));
  const results = $derived(probe.now.state === 'answered' ? probe.now.results : []);
  /** Further addresses are those of the same registry. */
  const first = $derived(results.find(({ result }) => result.ok)?.result);

  $effect(() => {
    if (first !== undefined && draft.lockOf('registry.kind') === undefined) {
      draft.registryKind = first.found;
    }
  });

  function use(address: string, instead: string): void {
    draft.registryAddress = addresses.map((one) => (one === address ? instead : one)).join(', ');
  }

  const next = (): void => router.go('wizard', { step: 'pool' });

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
  <Field
    key="registry.addresses"
    label={t('ui.wizard.registry.address')}
    placeholder="http://127.0.0.1:30100"
    bind:value={draft.registryAddress}
  >
    {#if probe.now.state === 'asking'}
      <Checked tone="busy" text={t('ui.wizard.asking')} />
    {:else if probe.now.state === 'failed'}
      <Checked tone="bad" {...describeFailure(probe.now.error, t)} />
    {/if}
    {#if first !== undefined}<RegistryCard result={first} />{/if}
    {#each results as { address, result: { ok, found, detail } } (address)}
      {#if ok}
        {#if detail.address !== undefined}
          <Checked
            tone="warn"
            text={t('ui.wizard.registry.elsewhere', { address: detail.address })}
          >
            <Button size="low" onclick={() => use(address, String(detail.address))}>
              {t('ui.wizard.pool.use', { address: detail.address })}
            </Button>
          </Checked>
        {/if}
      {:else if found === 'http'}
        <Checked
          tone="bad"
          text={t('ui.wizard.registry.other', { address })}
          remedy={t('ui.wizard.registry.other-remedy')}
        />
      {:else if detail.address !== undefined}
        <Checked tone="bad" text={t('ui.wizard.registry.no-address', { address })} />
      {:else}
        <Checked
          tone="bad"
          text={t('ui.wizard.registry.nothing', { address, reason: detail.reason ?? '' })}
          remedy={t('ui.wizard.registry.nothing-remedy')}
        />
      {/if}
    {/each}
  </Field>
  <div class="name">
    <Field
      key="clusterName"
      label={t('ui.wizard.pool.name')}
      hint={t('ui.wizard.registry.name-hint')}
      bind:value={draft.clusterName}
    />
  </div>
  <a class="small" href={replicaRoute} onclick={() => (draft.pool = 'code')}
    >{t('ui.wizard.registry.replica')}</a
  >
  {#snippet footer()}
    <span class="small quiet">{t('ui.wizard.registry.kinds')}</span>
    <span class="end">
      <Button kind="main" disabled={!draft.isAnswered('registry')} onclick={next}
        >{t('ui.wizard.continue')}</Button
      >
    </span>
  {/snippet}
</StepForm>

<style>
  .name {
    margin-top: var(--space-3);
  }
  a {
    justify-self: start;
    margin-top: var(--space-1);
  }
</style>
