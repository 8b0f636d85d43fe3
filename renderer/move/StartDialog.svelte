<!-- Starts a move from this site's registry: the daemon sets up a second one for the new registry, and pairs the two. -->
<script lang="ts">
  import { parseRegistryAddress } from '../../proto/text/registry-address.ts';
  import Dialog from '../components/Dialog.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import Field from '../wizard/Field.svelte';
  import RegistryField from '../wizard/RegistryField.svelte';
  import Outcome from '../components/Outcome.svelte';
  import { Step } from '../lib/step.svelte.ts';

  interface Props {
    /** The name of this site's registry. */
    registry: string;
    onstarted: () => void;
    onclose: () => void;
  }
  const { registry, onstarted, onclose }: Props = $props();
  const { t } = language;
  const { daemon } = getHost();
  const step = new Step();
  let typed = $state('');
  let kind = $state<string>();
  let account = $state('');
  let password = $state('');
  const typedNamespace = $derived(
    parseRegistryAddress(typed, 'nacos').settings['registry.options.namespace'],
  );
  let namespace = $derived(typedNamespace ?? '');
  let site = $state('');

  async function start(): Promise<void> {
    const settings = Object.entries({
      'registry.credentials.account': account.trim(),
      'registry.credentials.password': password,
      'registry.options.namespace': kind === 'nacos' ? namespace.trim() : '',
    })
      .filter(([, value]) => value !== '')
      .map(([key, value]) => ({ key, valueJson: JSON.stringify(value) }));
    const request = { from: '', to: site.trim(), registry: typed.trim(), settings };
    if (await step.run(daemon.startMove({ ...request, kind: kind ?? '', dryRun: false })))
      onstarted();
  }
</script>

<Dialog
  title={t('ui.move.start.title', { registry })}
  verb={t('ui.move.start.do')}
  running={step.isBusy}
  blocked={typed.trim() === ''}
  onconfirm={() => void start()}
  oncancel={onclose}
>
  <p class="second">{t('ui.move.start.about')}</p>
  <fieldset disabled={step.isBusy}>
    <RegistryField
      label={t('ui.move.start.address')}
      placeholder="http://10.0.0.10:8848"
      bind:typed
      bind:account
      bind:password
      onkind={(found: string | undefined) => (kind = found)}
    />
    <div class="names">
      <Field
        label={t('ui.move.start.site')}
        hint={t('ui.move.start.site-hint')}
        bind:value={site}
      />
      {#if kind === 'nacos'}
        <Field
          label={t('ui.move.start.namespace')}
          hint={t('ui.move.start.namespace-hint')}
          bind:value={namespace}
        />
      {/if}
    </div>
    <!-- Enter only sends a form with several fields if it has this. -->
    <input type="submit" hidden />
  </fieldset>
  <Outcome {step} busy={t('ui.move.start.busy')} />
</Dialog>

<style>
  fieldset,
  .names {
    display: grid;
    gap: var(--space-4);
    min-width: 0;
    margin: 0;
    padding: 0;
    border: 0;
  }
  .names {
    grid-template-columns: repeat(auto-fit, minmax(220px, 1fr));
  }
</style>
