<!-- The address of a registry, which is tried while it is typed, and its login. -->
<script lang="ts">
  import { redact } from '../../proto/text/redact.ts';
  import {
    accountKey,
    pagePathOf,
    parseRegistryAddress,
    passwordKey,
    unusedParameters,
  } from '../../proto/text/registry-address.ts';
  import Button from '../components/Button.svelte';
  import { getHost } from '../lib/context.ts';
  import { describeFailure } from '../lib/failure.ts';
  import { language } from '../lib/language.svelte.ts';
  import Checked from './Checked.svelte';
  import Field from './Field.svelte';
  import LoginFields from './LoginFields.svelte';
  import { Probe, type Check, type Probed } from './probe.svelte.ts';
  import { probeAddress, withAddress } from './registry-text.ts';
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
    /** The address is a default. Until somebody types or continues, it is no error if no registry is there. */
    isProposed?: boolean;
    oncheck?: (check: Check) => void;
    /** Receives the kind of the registry that has answered, or that the address names. */
    onkind: (kind: string | undefined) => void;
    /** Receives where registries have answered, by the addresses that were typed without a port. */
    onports?: (found: Readonly<Record<string, string>>) => void;
  }
  let {
    label,
    placeholder,
    typed = $bindable(),
    account = $bindable(),
    password = $bindable(),
    isOwn = false,
    isProposed = false,
    oncheck,
    onkind,
    onports,
  }: Props = $props();
  const { t } = language;
  const { daemon, desktop } = getHost();
  /** Each is tried at every pause in typing. */
  const maxProbed = 16;
  const hasPort = (address: string): boolean => /:\d+(?:\/|$)/.test(address);
  let isChosen = $state(false);
  const parsed = $derived(parseRegistryAddress(typed));
  const probe = new Probe((address) =>
    (desktop ?? daemon).probeRegistry({
      address: probeAddress(address, parsed.kind, account, password),
    }),
  );
  const check = (): void => probe.check(parsed.addresses.slice(0, maxProbed));
  $effect(check);
  const results = $derived(probe.now.state === 'answered' ? probe.now.results : []);
  const first = $derived(results.find(({ result }) => result.ok)?.result);
  const isLocked = $derived(results.some(({ result }) => result.detail.login !== undefined));
  const kind = $derived(first?.found ?? (isLocked ? parsed.likelyKind : parsed.kind));
  $effect(() => onkind(kind));
  $effect(() => {
    const found = results.flatMap(({ address, result: { ok, detail } }) =>
      ok && detail.address !== undefined && !hasPort(address)
        ? [[address, String(detail.address)] as const]
        : [],
    );
    if (results.length > 0) onports?.(Object.fromEntries(found));
  });
  const isQuiet = $derived(isProposed && !isChosen && first === undefined && !isLocked);
  const meant = $derived(parseRegistryAddress(typed, kind));
  const taken = $derived(
    Object.entries(meant.settings).map(([key, value]) =>
      key.startsWith('registry.options.') ? `${key}=${value}` : key,
    ),
  );
  const typedAccount = $derived(meant.settings[accountKey]);
  const typedPassword = $derived(meant.settings[passwordKey]);
  $effect(() => {
    if (typedAccount !== undefined) account = typedAccount;
    if (typedPassword !== undefined) password = typedPassword;
  });
  const unused = $derived(unusedParameters(meant));

  $effect(() => oncheck?.(isQuiet ? 'unchecked' : probe.judge(isUsable)));

  function isUsable({ address, result: { ok, detail } }: Probed): boolean {
    const isElsewhere =
      detail.address !== undefined && parsed.kind === undefined && hasPort(address);
    const lacksLogin =
      detail.login === 'needed' &&
      account === '' &&
      password === '' &&
      !('registry.credentials.token' in meant.settings);
    return ok && !isElsewhere && !lacksLogin;
  }

  /** Tries a proposed address again, and this time says what is wrong with it. */
  export function acceptProposal(): void {
    if (!isQuiet) return;
    isChosen = true;
    check();
    oncheck?.('asking');
  }

  function edit(text: string): void {
    typed = text;
    isChosen = true;
  }
</script>

<Field
  key={isOwn ? 'registry.addresses' : undefined}
  {label}
  {placeholder}
  bind:value={() => typed, edit}
>
  {#if isQuiet}
    <p class="small quiet">{t('ui.wizard.registry.type-address')}</p>
  {:else if probe.now.state === 'asking'}
    <Checked tone="busy" text={t('ui.wizard.asking')} />
  {:else if probe.now.state === 'failed'}
    <Checked tone="bad" {...describeFailure(probe.now.error, t)} />
  {/if}
  {#if first !== undefined}<RegistryCard result={first} {isOwn} bind:account bind:password />{/if}
  {#each isQuiet ? [] : results as { address: asked, result: { ok, found, detail } } (asked)}
    {@const address = redact(asked)}
    {#if ok}
      <!-- Dubbo's URLs have no path, and the driver finds it. -->
      {#if detail.address !== undefined && parsed.kind === undefined}
        {@const isTaken = onports !== undefined && !hasPort(asked)}
        <Checked
          tone={isTaken ? 'good' : 'warn'}
          text={t('ui.wizard.registry.elsewhere', { address: detail.address })}
        >
          {#if !isTaken}{@render offer(asked, detail.address)}{/if}
        </Checked>
      {/if}
    {:else if detail.login !== undefined}
      <Checked
        tone={detail.login === 'refused' ? 'bad' : 'warn'}
        text={t('ui.wizard.registry.locked', {
          address: detail.address ?? address,
          login: detail.login,
        })}
      />
    {:else if detail.registries !== undefined}
      <Checked tone="warn" text={t('ui.wizard.registry.several', { address })}>
        {@render offer(asked, detail.instead)}
      </Checked>
    {:else if detail.ports !== undefined}
      <Checked
        tone="bad"
        text={t('ui.wizard.registry.no-port', { address, ports: detail.ports })}
        remedy={t('ui.wizard.registry.no-port-remedy')}
      />
    {:else if found === 'http'}
      {@const page = pagePathOf(address)}
      <Checked
        tone="bad"
        text={t('ui.wizard.registry.other', { address, status: String(detail.status) })}
        remedy={page
          ? t('doctor.remedy.registry-path', page)
          : t('ui.wizard.registry.other-remedy')}
      >
        {@render offer(asked, detail.instead)}
      </Checked>
    {:else if detail.address !== undefined}
      <Checked tone="bad" text={t('ui.wizard.registry.no-address', { address })} />
    {:else}
      <Checked
        tone="bad"
        text={t('ui.wizard.registry.nothing', { address, reason: detail.reason ?? '' })}
        remedy={t(isOwn ? 'ui.wizard.registry.nothing-remedy' : 'ui.move.start.nothing-remedy')}
      >
        {@render offer(asked, detail.instead)}
      </Checked>
    {/if}
  {/each}
  {#if first === undefined && isLocked}
    <LoginFields {isOwn} bind:account bind:password />
    <!-- Not while it is typed: each wrong password may count towards locking the account. -->
    <div><Button size="low" onclick={check}>{t('ui.wizard.registry.try-login')}</Button></div>
  {/if}
  {#if taken.length > 0}
    <p class="small quiet">{t('ui.wizard.registry.taken', { settings: taken.join(', ') })}</p>
  {/if}
  {#if unused !== undefined}
    <Checked tone="warn" text={t('notices.config.unused-parameters', unused)} />
  {/if}
</Field>

{#snippet offer(address: string, others: string | number | undefined)}
  {#each others?.toString().split(', ') ?? [] as other (other)}
    <Button size="low" onclick={() => (typed = withAddress(typed, address, other))}>
      {t('ui.wizard.pool.use', { address: other })}
    </Button>
  {/each}
{/snippet}
