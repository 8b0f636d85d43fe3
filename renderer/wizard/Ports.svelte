<!-- The ports of this syncer. They stay folded away unless one of them cannot be used. -->
<script lang="ts">
  import type { MessageKey } from '../../proto/text/translate.ts';
  import { getHost } from '../lib/context.ts';
  import { describeFailure } from '../lib/failure.ts';
  import { language } from '../lib/language.svelte.ts';
  import { processState } from '../lib/process-state.svelte.ts';
  import { router } from '../lib/router.svelte.ts';
  import Checked from './Checked.svelte';
  import { draft } from './draft.svelte.ts';
  import Field from './Field.svelte';
  import { isLoopback } from './invitation.ts';
  import { Probe } from './probe.svelte.ts';

  const { t } = language;
  const { daemon, desktop } = getHost();
  const ports = [
    { field: 'bind', key: 'gossip.bind' },
    { field: 'rpc', key: 'rpc.bind' },
  ] as const;
  const folded = new Set<unknown>([...ports.map(({ key }) => key), 'gossip.advertise']);
  const probe = new Probe((address) => (desktop ?? daemon).probeListen({ address }));

  const portOf = (address: string): string => address.trim().replace(/^.*:/, '');
  const isDown = $derived(['stopped', 'failed'].includes(processState.process?.state ?? ''));
  // A running syncer holds the ports that are in force.
  $effect(() =>
    probe.check(
      ports
        .filter(({ field, key }) => isDown || portOf(draft[field]) !== portOf(draft.inForce(key)))
        .map(({ field }) => draft[field].trim()),
    ),
  );
  const refused = $derived(
    probe.now.state === 'answered'
      ? probe.now.results.filter(({ result }) => !result.ok && result.found !== 'nothing')
      : [],
  );
  $effect(() => {
    draft.checks.ports =
      probe.now.state === 'idle' ? 'passed' : probe.judge((one) => !refused.includes(one));
  });

  let open = $state(router.get('open') === 'ports');
  $effect(() => {
    const isWrong = draft.problems.some((one) => folded.has(draft.fieldOf(one)));
    if (draft.checks.ports === 'failed' || isWrong) open = true;
  });
</script>

<details
  bind:open
  ontoggle={({ currentTarget }) => currentTarget.scrollIntoView({ block: 'nearest' })}
>
  <summary class="small quiet">
    {t('ui.wizard.ports.title', { gossip: portOf(draft.bind), rpc: portOf(draft.rpc) })}
  </summary>
  <div class="fields">
    {#each ports as { field, key } (key)}
      {@const address = draft[field].trim()}
      {@const why = refused.find((one) => one.address === address)?.result.found}
      <Field
        {key}
        label={t(`ui.wizard.ports.${field}`)}
        hint={t(`ui.wizard.ports.${field}-hint`)}
        bind:value={draft[field]}
      >
        {#if why !== undefined}
          <Checked
            tone="bad"
            text={t(`errors.listen.${why}.text` as MessageKey, { address, key })}
            remedy={t(`errors.listen.${why}.remedy` as MessageKey, { address, key })}
          />
        {:else if isLoopback(address)}
          <Checked tone="warn" text={t('ui.wizard.pool.loopback', { address })} />
        {/if}
      </Field>
    {/each}
    <Field
      key="gossip.advertise"
      label={t('ui.wizard.ports.advertise')}
      hint={t('ui.wizard.ports.advertise-hint')}
      bind:value={draft.advertise}
    />
  </div>
  {#if probe.now.state === 'failed'}<Checked
      tone="bad"
      {...describeFailure(probe.now.error, t)}
    />{/if}
</details>

<style>
  .fields {
    display: grid;
    gap: var(--space-4);
    margin-top: var(--space-3);
  }
</style>
