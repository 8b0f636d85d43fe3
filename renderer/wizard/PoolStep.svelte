<!-- A new pool, or one that exists: addresses are tried, and a wrong kind of port is recognised. -->
<script lang="ts">
  import Button from '../components/Button.svelte';
  import { getHost } from '../lib/context.ts';
  import { describeFailure } from '../lib/failure.ts';
  import { language } from '../lib/language.svelte.ts';
  import { stateLabel } from '../lib/labels.ts';
  import Checked from './Checked.svelte';
  import { draft } from './draft.svelte.ts';
  import Field from './Field.svelte';
  import ListenField from './ListenField.svelte';
  import { isLoopback, lengthsOf } from './invitation.ts';
  import Option from './Option.svelte';
  import { Probe, type Probed } from './probe.svelte.ts';

  const { t } = language;
  const { daemon, desktop } = getHost();
  /** The gossip port of a syncer, unless it was given another. */
  const defaultPort = 30_190;
  const probe = new Probe((address) => (desktop ?? daemon).probeJoin({ address }));
  $effect(() => probe.check(draft.joinAddresses));

  const lengths = $derived(lengthsOf(draft.code));
  const isFixed = $derived(draft.lockOf('gossip.join') !== undefined);
  const isAnswered = $derived(
    probe.now.state === 'answered' && probe.now.results.some(({ result }) => result.ok),
  );

  const suggested = ({ address, result }: Probed): string =>
    `${result.detail.host ?? address.replace(/:\d+$/, '')}:${defaultPort}`;

  function use(probed: Probed): void {
    draft.join = draft.joinAddresses
      .map((address) => (address === probed.address ? suggested(probed) : address))
      .join(', ');
  }
</script>

<div class="options" role="radiogroup" aria-label={t('ui.wizard.step.pool')}>
  <Option
    group="pool"
    title={t('ui.wizard.pool.new')}
    about={t('ui.wizard.pool.new-about')}
    checked={draft.pool === 'new'}
    disabled={isFixed}
    onchoose={() => (draft.pool = 'new')}
  />
  <Option
    group="pool"
    title={t('ui.wizard.pool.join')}
    about={t('ui.wizard.pool.join-about')}
    checked={draft.pool === 'join'}
    disabled={isFixed}
    onchoose={() => (draft.pool = 'join')}
  />
</div>

{#if draft.pool === 'join'}
  <Field
    long
    key="gossip.join"
    label={t('ui.wizard.pool.addresses')}
    hint={t('ui.wizard.pool.addresses-hint')}
    placeholder="10.0.0.2:30190"
    value={draft.join}
    onchange={(value: string) => (draft.join = value)}
  >
    {#snippet check()}
      {#if draft.code !== '' && lengths.found < lengths.wanted}
        <Checked
          tone="bad"
          word={stateLabel('failed')}
          text={t('errors.invite.cut-code.text', lengths)}
          remedy={t('errors.invite.cut-code.remedy')}
        />
      {:else if draft.code !== ''}
        <Checked tone="good" word={stateLabel('ok')} text={t('ui.wizard.pool.invited')} />
      {:else if draft.joinAddresses.length === 0}
        <Checked tone="unknown" word={stateLabel('unknown')} text={t('ui.wizard.pool.none')} />
      {:else if probe.now.state === 'asking'}
        <Checked tone="busy" word={stateLabel('connecting')} text={t('ui.wizard.asking')} />
      {:else if probe.now.state === 'failed'}
        <Checked
          tone="bad"
          word={stateLabel('failed')}
          text={describeFailure(probe.now.error, t).text}
        />
      {:else if probe.now.state === 'answered'}
        {#each probe.now.results as probed (probed.address)}
          {@const { address, result } = probed}
          {#if result.ok}
            <Checked
              tone="good"
              word={stateLabel('ok')}
              text={t('ui.wizard.pool.answers', { address, tookMs: result.detail.tookMs ?? 0 })}
            />
          {:else if result.found === 'rpc-port' || result.found === 'http'}
            <Checked
              tone="bad"
              word={stateLabel('failed')}
              text={result.found === 'http'
                ? t('errors.join.http-port.text', { address })
                : t('errors.join.rpc-port.text', { address })}
            >
              <Button onclick={() => use(probed)}
                >{t('ui.wizard.pool.use', { address: suggested(probed) })}</Button
              >
            </Checked>
          {:else if result.found === 'silent'}
            <Checked
              tone="warn"
              word={stateLabel('warning')}
              text={t('ui.wizard.pool.silent', { address })}
            />
          {:else}
            <Checked
              tone="bad"
              word={stateLabel('failed')}
              text={t('errors.join.unreachable.text', {
                address,
                detail: result.detail.reason ?? stateLabel('unknown'),
              })}
              remedy={t('errors.join.unreachable.remedy')}
            />
          {/if}
        {/each}
      {/if}
      {#if !isAnswered && draft.joinAddresses.some(isLoopback)}
        <Checked
          tone="warn"
          word={stateLabel('warning')}
          text={t('ui.wizard.pool.loopback-join')}
        />
      {/if}
    {/snippet}
  </Field>
{/if}

<Field
  key="clusterName"
  label={t('ui.wizard.pool.name')}
  hint={t('ui.wizard.pool.name-hint')}
  value={draft.clusterName}
  onchange={(value: string) => (draft.clusterName = value)}
/>
<ListenField
  key="gossip.bind"
  label={t('ui.wizard.pool.bind')}
  hint={t('ui.wizard.pool.bind-hint')}
  value={draft.bind}
  onchange={(value: string) => (draft.bind = value)}
/>
<ListenField
  key="rpc.bind"
  label={t('ui.wizard.pool.rpc')}
  hint={t('ui.wizard.pool.rpc-hint')}
  value={draft.rpc}
  onchange={(value: string) => (draft.rpc = value)}
/>

<style>
  .options {
    display: grid;
    gap: var(--space-3);
  }
</style>
