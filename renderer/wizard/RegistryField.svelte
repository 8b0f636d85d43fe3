<!-- The address of a registry, which is tried while it is typed, and its login. -->
<script lang="ts">
  import Button from '../components/Button.svelte';
  import { getHost } from '../lib/context.ts';
  import { describeFailure } from '../lib/failure.ts';
  import { language } from '../lib/language.svelte.ts';
  import Checked from './Checked.svelte';
  import Field from './Field.svelte';
  import { readAddresses } from './invitation.ts';
  import { Probe } from './probe.svelte.ts';
  import RegistryCard from './RegistryCard.svelte';

  interface Props {
    label: string;
    placeholder: string;
    /** One address, or several of the same registry. */
    typed: string;
    account: string;
    password: string;
    /** The registry of this syncer, whose flags may fix the fields. */
    isOwn?: boolean;
    /** Receives the kind of the registry that has answered; undefined while none has. */
    onkind: (kind: string | undefined) => void;
  }
  let {
    label,
    placeholder,
    typed = $bindable(),
    account = $bindable(),
    password = $bindable(),
    isOwn = false,
    onkind,
  }: Props = $props();
  const { t } = language;
  const { daemon, desktop } = getHost();
  const probe = new Probe((address) => (desktop ?? daemon).probeRegistry({ address }));
  const addresses = $derived(readAddresses(typed));
  $effect(() => probe.check(addresses));
  const results = $derived(probe.now.state === 'answered' ? probe.now.results : []);
  const first = $derived(results.find(({ result }) => result.ok)?.result);
  $effect(() => onkind(first?.found));

  function use(address: string, instead: string): void {
    typed = addresses.map((one) => (one === address ? instead : one)).join(', ');
  }
</script>

<Field key={isOwn ? 'registry.addresses' : undefined} {label} {placeholder} bind:value={typed}>
  {#if probe.now.state === 'asking'}
    <Checked tone="busy" text={t('ui.wizard.asking')} />
  {:else if probe.now.state === 'failed'}
    <Checked tone="bad" {...describeFailure(probe.now.error, t)} />
  {/if}
  {#if first !== undefined}<RegistryCard result={first} {isOwn} bind:account bind:password />{/if}
  {#each results as { address, result: { ok, found, detail } } (address)}
    {#if ok}
      {#if detail.address !== undefined}
        <Checked tone="warn" text={t('ui.wizard.registry.elsewhere', { address: detail.address })}>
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
        remedy={t(isOwn ? 'ui.wizard.registry.nothing-remedy' : 'ui.move.start.nothing-remedy')}
      />
    {/if}
  {/each}
</Field>
