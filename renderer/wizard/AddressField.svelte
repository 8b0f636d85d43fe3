<!-- The addresses to join. Each is tried, and a wrong kind of port is recognised. -->
<script lang="ts">
  import Button from '../components/Button.svelte';
  import { getHost } from '../lib/context.ts';
  import { describeFailure } from '../lib/failure.ts';
  import { formatDelay } from '../lib/format.ts';
  import { stateLabel } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import Checked from './Checked.svelte';
  import { draft } from './draft.svelte.ts';
  import Field from './Field.svelte';
  import { isLoopback } from './invitation.ts';
  import { Probe, type Probed } from './probe.svelte.ts';

  const { t } = language;
  const { daemon, desktop } = getHost();
  /** The gossip port of a syncer, unless it was given another. */
  const defaultPort = 30_190;
  const probe = new Probe((address) => (desktop ?? daemon).probeJoin({ address }));
  $effect(() => probe.check(draft.joinAddresses));
  $effect(() => {
    draft.checks.pool = probe.judge(({ result }) => result.ok);
  });
  const results = $derived(probe.now.state === 'answered' ? probe.now.results : []);

  const suggested = ({ address }: Probed): string =>
    `${address.replace(/:\d+$/, '')}:${defaultPort}`;

  function use(probed: Probed): void {
    draft.typedAddresses = draft.joinAddresses
      .map((address) => (address === probed.address ? suggested(probed) : address))
      .join(', ');
  }
</script>

<Field
  bare
  key="gossip.join"
  label={t('ui.wizard.address.label')}
  placeholder="10.0.0.2:30190"
  bind:value={draft.typedAddresses}
>
  {#if probe.now.state === 'asking'}
    <Checked tone="busy" text={t('ui.wizard.asking')} />
  {:else if probe.now.state === 'failed'}
    <Checked tone="bad" {...describeFailure(probe.now.error, t)} />
  {/if}
  {#each results as probed (probed.address)}
    {@const {
      address,
      result: { ok, found, detail },
    } = probed}
    {#if ok}
      <Checked
        tone="good"
        text={t('ui.wizard.address.answers', {
          address,
          took: formatDelay(Number(detail.tookMs), language.locale),
        })}
        remedy={detail.gossipPort === undefined
          ? ''
          : t('ui.wizard.address.redirect', { port: String(detail.gossipPort) })}
      />
    {:else if found === 'rpc-port' || found === 'http'}
      <Checked
        tone="bad"
        text={t(found === 'http' ? 'errors.join.http-port.text' : 'errors.join.rpc-port.text', {
          address,
        })}
      >
        <Button size="low" onclick={() => use(probed)}>
          {t('ui.wizard.pool.use', { address: suggested(probed) })}
        </Button>
      </Checked>
    {:else if found === 'silent'}
      <Checked
        tone="warn"
        text={t('ui.wizard.pool.silent', { address })}
        remedy={t('ui.wizard.address.silent-remedy')}
      />
    {:else}
      <Checked
        tone="bad"
        text={t('errors.join.unreachable.text', {
          address,
          detail: detail.reason ?? stateLabel('unknown'),
        })}
        remedy={t(
          isLoopback(address)
            ? 'ui.wizard.pool.loopback-join'
            : 'ui.wizard.address.unreachable-remedy',
        )}
      />
    {/if}
  {/each}
</Field>
