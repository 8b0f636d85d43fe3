<!-- The field for the code of an invitation. Below it, the inviter says whom the code would join. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import type { ProbeResult } from '../../proto/probes/result.ts';
  import Button from '../components/Button.svelte';
  import { getHost } from '../lib/context.ts';
  import { describeFailure } from '../lib/failure.ts';
  import { formatBriefly } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import Checked from './Checked.svelte';
  import { lengthsOf, readInviteCode } from './invitation.ts';
  import { Probe } from './probe.svelte.ts';

  interface Props {
    value: string;
    /** A code that this syncer has joined with: the inviter would only say that it is used. */
    usedCode?: string;
    onconfirmed: (code: string, invitation: ProbeResult) => void;
  }
  let { value = $bindable(), usedCode = '', onconfirmed }: Props = $props();
  const { t } = language;
  const { daemon, desktop } = getHost();
  const id = $props.id();
  const probe = new Probe((address) => (desktop ?? daemon).probeInvitation({ address }));
  const code = $derived(readInviteCode(value));
  const lengths = $derived(lengthsOf(code));
  const isCut = $derived(lengths.found < lengths.wanted);
  const answer = $derived(probe.now.state === 'answered' ? probe.now.results[0] : undefined);

  const ask = (): void => probe.check(code === '' || isCut || code === usedCode ? [] : [code]);
  $effect(ask);
  $effect(() => {
    if (answer !== undefined) untrack(() => onconfirmed(answer.address, answer.result));
  });

  function describe({ found, detail: { site, address = '', validMs } }: ProbeResult) {
    const valid =
      validMs === undefined
        ? []
        : [t('ui.wizard.code.valid', { valid: formatBriefly(Number(validMs), t) })];
    return {
      text: t(found === 'replica' ? 'ui.wizard.code.replica' : 'ui.wizard.code.site', {
        site: site ?? address,
      }),
      remedy: [t('ui.wizard.code.answers', { address }), ...valid].join(' · '),
    };
  }
</script>

<input
  class="mono"
  bind:value
  aria-label={t('ui.invite.code')}
  aria-describedby={id}
  placeholder={t('ui.wizard.code.paste')}
  autocomplete="off"
  spellcheck="false"
/>
<div {id} class="check" aria-live="polite">
  {#if code === ''}
    {#if value.trim() !== ''}
      <Checked
        tone="bad"
        text={t('ui.wizard.code.none')}
        remedy={t('errors.invite.cut-code.remedy')}
      />
    {/if}
  {:else if code === usedCode}
    <Checked tone="good" text={t('ui.wizard.code.used')} />
  {:else if isCut}
    <Checked
      tone="bad"
      text={t('errors.invite.cut-code.text', lengths)}
      remedy={t('errors.invite.cut-code.remedy')}
    />
  {:else if probe.now.state === 'failed'}
    <Checked tone="bad" {...describeFailure(probe.now.error, t)}>
      <Button size="low" onclick={ask}>{t('ui.do.retry')}</Button>
    </Checked>
  {:else if answer === undefined}
    <Checked tone="busy" text={t('ui.wizard.asking')} />
  {:else}
    <Checked tone="good" {...describe(answer.result)} />
  {/if}
</div>

<style>
  input {
    width: 100%;
    height: 36px;
    /* A code with one address then fits as a whole. */
    letter-spacing: -0.6px;
    text-rendering: geometricPrecision;
  }
  .check:has(:global(*)) {
    margin-top: 10px;
  }
</style>
