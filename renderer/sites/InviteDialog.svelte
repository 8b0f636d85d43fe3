<!-- Invites another site with a code and its QR code, or with the address of an open pool. -->
<script lang="ts">
  import { encode } from 'uqr';
  import Button from '../components/Button.svelte';
  import Dialog from '../components/Dialog.svelte';
  import Failed from '../components/Failed.svelte';
  import { getHost } from '../lib/context.ts';
  import { copyText } from '../lib/copy-text.ts';
  import { formatTime } from '../lib/format.ts';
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

  const invitation = new Resource(() => daemon.invite({}));
  $effect(() => {
    if (address === '') void invitation.refresh();
  });
  const text = $derived(address === '' ? (invitation.value?.code ?? '') : address);
  const picture = $derived.by(() => {
    const { size, data } = encode(text, { border: 2 });
    const rows = data.flatMap((row, y) =>
      row.flatMap((isDark, x) => (isDark ? [`M${x} ${y}h1v1h-1z`] : [])),
    );
    return { size, path: rows.join('') };
  });
</script>

<Dialog title={t('ui.invite.title')} oncancel={onclose}>
  <p>{address === '' ? t('ui.invite.about') : t('ui.invite.about-open')}</p>
  {#if invitation.error !== undefined}
    <Failed
      inDialog
      what={t('ui.invite.code')}
      error={invitation.error}
      onretry={() => void invitation.refresh()}
    />
  {:else if text === ''}
    <p class="quiet">{t('ui.invite.making')}</p>
  {:else}
    <div class="code">
      <code>{text}</code>
      <Button kind="main" onclick={() => void copyText(text, t)}>{t('ui.do.copy')}</Button>
    </div>
    {#if invitation.value !== undefined}
      <svg viewBox="0 0 {picture.size} {picture.size}" role="img" aria-label={text}>
        <path d={picture.path} />
      </svg>
      <p class="quiet">
        {t('ui.invite.until', {
          until: formatTime(invitation.value.expiresMs, Date.now(), language.locale),
          addresses: invitation.value.addresses.join(t('ui.app.list-separator')),
        })}
      </p>
    {/if}
  {/if}
</Dialog>

<style>
  .code {
    display: flex;
    align-items: center;
    gap: var(--space-3);
    padding: var(--space-2) var(--space-3);
    border-radius: var(--radius-small);
    background: var(--surface-sunken);
  }
  code {
    flex: 1;
    min-width: 0;
    overflow-wrap: anywhere;
  }
  svg {
    flex: none;
    align-self: center;
    width: 180px;
    background: white;
    fill: black;
  }
</style>
