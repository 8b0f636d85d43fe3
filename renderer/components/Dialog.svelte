<!-- Asks for confirmation before an action that is hard to undo. Its buttons are verbs. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { language } from '../lib/language.svelte.ts';
  import { toasts } from '../lib/toasts.svelte.ts';
  import Button from './Button.svelte';
  import Toasts from './Toasts.svelte';
  import TypedConfirmation from './TypedConfirmation.svelte';
  import { isManaging, shownPlace } from '../manage/names.ts';

  interface Props {
    title: string;
    /** The label of the button that confirms. Without it, the dialog can only be closed. */
    verb?: string;
    danger?: boolean;
    /** The text that must be typed to enable the button; empty if none. */
    typed?: string;
    /** Says what to type. */
    typedLabel?: string;
    busy?: boolean;
    /** The request is under way, and closing the dialog does not stop it. */
    running?: boolean;
    /** Disables the button for another reason. */
    blocked?: boolean;
    /** It lists the sites at which it acts. Any other names the site that is shown, if there is a choice. */
    ofSeveralSites?: boolean;
    onconfirm?: () => void;
    oncancel: () => void;
    children: Snippet;
    /** More buttons, before the one that closes it. */
    actions?: Snippet;
  }
  const {
    title,
    verb,
    danger = false,
    typed = '',
    typedLabel = '',
    busy = false,
    running = false,
    blocked = false,
    ofSeveralSites = false,
    onconfirm,
    oncancel,
    children,
    actions,
  }: Props = $props();
  const { t } = language;
  let dialog = $state<HTMLDialogElement>();
  let isConfirmed = $state(false);
  const id = $props.id();
  const namesSite = $derived(isManaging() && !ofSeveralSites);
  const ready = $derived(!busy && !running && !blocked && (typed === '' || isConfirmed));

  $effect(() => {
    const before = document.activeElement;
    dialog?.showModal();
    return () => focusAgain(before);
  });

  function confirm(): void {
    toasts.dismissFailure();
    onconfirm?.();
  }

  function cancel(): void {
    toasts.dismissFailure();
    oncancel();
  }

  /** The browser returns the focus from a dialog that is closed, but not from one that is removed. */
  function focusAgain(before: Element | null): void {
    if (before instanceof HTMLElement) before.focus({ preventScroll: true });
    // It may be gone or disabled by now.
    if (document.activeElement === before) return;
    document.querySelector('main')?.focus({ preventScroll: true });
  }
</script>

<dialog
  class="float"
  bind:this={dialog}
  aria-labelledby={id}
  oncancel={(event) => {
    event.preventDefault();
    cancel();
  }}
>
  <form
    method="dialog"
    onsubmit={(event) => {
      event.preventDefault();
      if (verb === undefined) cancel();
      else if (ready) confirm();
    }}
  >
    <h2 {id}>
      {#if namesSite}<span class="place small medium">
          {t('ui.manage.at', { site: shownPlace() })}
        </span>{/if}
      {title}
    </h2>
    <div class="content">{@render children()}</div>
    <Toasts inDialog />
    {#if typed !== ''}
      <TypedConfirmation
        expected={typed}
        label={typedLabel}
        onchange={(is: boolean) => (isConfirmed = is)}
      />
    {/if}
    <footer>
      {@render actions?.()}
      {#if verb === undefined}
        <Button onclick={cancel}>{t('ui.do.close')}</Button>
      {:else}
        <Button onclick={cancel}>{t(running ? 'ui.do.close' : 'ui.do.cancel')}</Button>
        <Button kind={danger ? 'danger' : 'main'} disabled={!ready} onclick={confirm}>
          {verb}
        </Button>
      {/if}
    </footer>
  </form>
</dialog>

<style>
  dialog {
    width: min(640px, calc(100vw - 48px));
    max-height: calc(100vh - 48px);
    font: var(--type-body);
    white-space: normal;
  }
  form {
    display: flex;
    flex-direction: column;
    gap: var(--space-4);
    max-height: calc(100vh - 50px);
    padding: 20px var(--space-6);
  }
  h2 {
    font: var(--type-title);
  }
  .place {
    display: block;
    color: var(--accent);
  }
  .content {
    display: flex;
    flex-direction: column;
    gap: var(--space-3);
    min-height: 0;
    /* Leaves room for focus rings. */
    margin: calc(-1 * var(--space-1));
    overflow: auto;
    padding: var(--space-1);
  }
  footer {
    display: flex;
    flex-wrap: wrap;
    justify-content: end;
    gap: var(--space-2);
  }
</style>
