<!-- Invites another site with a code, or with the address of an open pool. A code is only shown while it works. -->
<script lang="ts">
  import Copy from '@lucide/svelte/icons/copy';
  import Button from '../components/Button.svelte';
  import Dialog from '../components/Dialog.svelte';
  import Failed from '../components/Failed.svelte';
  import Notice from '../components/Notice.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import { getHost } from '../lib/context.ts';
  import { copyText } from '../lib/copy-text.ts';
  import { clock, daemonState } from '../lib/daemon-state.svelte.ts';
  import { formatTime } from '../lib/format.ts';
  import { stateLabel } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';

  interface Props {
    /** The invitation to an open pool; empty if a code is needed. */
    address: string;
    onclose: () => void;
  }
  const { address, onclose }: Props = $props();
  const { t } = language;
  const { daemon } = getHost();

  const request = new Resource(() => daemon.invite({}));
  const invitation = $derived(request.value);
  const text = $derived(address === '' ? (invitation?.code ?? '') : address);
  const use = $derived(
    daemonState.state?.pool?.used?.invitations.find(({ id }) => id === invitation?.id),
  );
  const isExpired = $derived(invitation !== undefined && invitation.expiresMs < clock.daemonMs);
  const timeOf = (ms: number): string => formatTime(ms, clock.todayMs, language.locale);

  function invite(): void {
    request.clear();
    void request.refresh();
  }
  $effect(() => {
    if (address === '') invite();
  });
</script>

{#snippet another()}<Button does="invite" onclick={invite}>
    {t('ui.invite.another')}
  </Button>{/snippet}

<Dialog title={t('ui.invite.title')} oncancel={onclose}>
  {#if use !== undefined}
    <Notice
      tone="good"
      word={stateLabel('ok')}
      text={t('ui.invite.used', { site: use.site })}
      remedy={t('ui.invite.used-by', { node: use.node, time: timeOf(use.usedMs) })}
      actions={another}
    />
  {:else if isExpired}
    <Notice
      tone="off"
      word={stateLabel('warning')}
      text={t('ui.invite.expired')}
      actions={another}
    />
  {:else}
    <p class="second">{t(address === '' ? 'ui.invite.about' : 'ui.invite.about-open')}</p>
    {#if request.error !== undefined}
      <Failed inDialog what={t('ui.invite.code')} error={request.error} onretry={invite} />
    {:else if text === ''}
      <p class="quiet">{t('ui.invite.making')}</p>
    {:else}
      <div class="row code" {@attach (row: HTMLElement) => row.querySelector('button')?.focus()}>
        <code>{text}</code>
        <Button kind="main" icon={Copy} onclick={() => void copyText(text, t)}>
          {t('ui.do.copy')}
        </Button>
      </div>
      {#if invitation !== undefined}
        <p class="small quiet">
          {t('ui.invite.until', {
            until: timeOf(invitation.expiresMs),
            addresses: invitation.addresses.join(t('ui.app.list-separator')),
          })}
        </p>
        {#if invitation.id !== undefined && daemonState.connection.state === 'connected'}
          <p><StateBadge tone="busy" word={t('ui.invite.waiting')} /></p>
        {/if}
      {/if}
    {/if}
  {/if}
</Dialog>

<style>
  .code {
    gap: var(--space-3);
    padding: var(--space-3);
    border: 1px solid var(--line);
    border-radius: var(--radius-large);
    background: var(--surface-sunken);
  }
  code {
    flex: 1;
    min-width: 0;
    overflow-wrap: anywhere;
    user-select: all;
  }
</style>
