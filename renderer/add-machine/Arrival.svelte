<!-- The line for a new machine while its code works, and the steps of its arrival. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import type { Daemon } from '../../proto/actions/action.ts';
  import type { InviteResponse } from '../../proto/gen/syncer/control/v1/control.ts';
  import type { SetupAnswers } from '../../proto/setup/setup-line.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import Dialog from '../components/Dialog.svelte';
  import { getHost } from '../lib/context.ts';
  import { clock, daemonState } from '../lib/daemon-state.svelte.ts';
  import { formatTime } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import { managedSites } from '../lib/managed-sites.svelte.ts';
  import { describeOrderFailure } from '../lib/order.ts';
  import { formatRouteAt } from '../lib/router.svelte.ts';
  import { target } from '../lib/target.ts';
  import type { OpenedProgram } from '../program/opened-program.ts';
  import TickRow from '../wizard/TickRow.svelte';
  import { followInvitations } from './invitations.svelte.ts';
  import LineToPaste from './LineToPaste.svelte';
  import { arrivalSteps, arrivalTitle, type ArrivalFacts } from './steps.ts';

  interface Props {
    answers: Omit<SetupAnswers, 'code'> & { readonly name: string; readonly manager: string };
    site: string;
    invitation: InviteResponse;
    inviter: Daemon;
    /** The site is a member already, with its former machine. */
    replaces?: boolean;
    onback: () => void;
    onanother?: () => void;
    onclose: () => void;
  }
  const { answers, site, invitation, inviter, replaces, onback, onanother, onclose }: Props =
    $props();
  const { t } = language;
  const open = followInvitations(() => inviter);
  let error = $state.raw<unknown>();

  let program = $state.raw<OpenedProgram>();
  let installs = $state(getHost().shell !== undefined);
  /** It stays after the invitation is used up, and so no longer listed. */
  let download = $state.raw<ArrivalFacts['download']>();
  $effect(() => {
    const listed = open.value?.invitations.find(({ id }) => id === invitation.id);
    if (listed !== undefined) ({ download } = listed);
  });

  /** A person may have edited the name in the line. */
  let joinedAs = $state<string>();
  let isUnused = $state(false);
  const name = $derived(joinedAs ?? answers.name);
  const { manager } = $derived(answers);
  const nodes = $derived(
    daemonState.state?.members?.members.flatMap((one) => (one.cluster === name ? one.name : [])),
  );
  const formerNodes = untrack(() => nodes);
  const managed = $derived(managedSites.get(name));
  const hasJoined = $derived(
    replaces === true
      ? joinedAs !== undefined || nodes?.some((node) => !formerNodes?.includes(node)) === true
      : joinedAs !== undefined || daemonState.state?.pool?.sites.includes(name) === true,
  );
  const hasEnded = $derived(
    open.value?.missingReplicas.length === 0 &&
      !open.value.invitations.some(({ id }) => id === invitation.id),
  );
  $effect(() => {
    if (!hasEnded || hasJoined || open.value === undefined) return;
    inviter.state({}).then(
      ({ pool }) => {
        joinedAs = pool?.used?.invitations.find(({ id }) => id === invitation.id)?.site;
        isUnused = joinedAs === undefined;
      },
      // The next list of invitations asks again.
      () => undefined,
    );
  });
  const steps = $derived.by(() => {
    const { state: current, connection } = daemonState;
    if (current === undefined) return [];
    const facts = {
      name,
      manager,
      hasJoined,
      managed: managedSites.sites,
      download: installs ? (download ?? { size: 1, sentBytes: 0 }) : undefined,
      state: current,
      isOutdated: connection.state !== 'connected',
    };
    const found = arrivalSteps(facts, t);
    // At a managed site, `t` has aimed the commands of a remedy at that site already.
    return target === undefined ? found : found.map((step) => ({ ...step, remedy: '' }));
  });
  const title = $derived(arrivalTitle(steps, name, t, replaces));

  function revoke(): void {
    inviter
      .revokeInvitation({ id: invitation.id ?? '' })
      .then(onback, (thrown: unknown) => (error = thrown));
  }
</script>

<Dialog ofSeveralSites {title} oncancel={onclose}>
  {#if isUnused && !hasJoined}
    <p class="note" role="status">{t('ui.add.ended')}</p>
  {:else}
    {#if !hasJoined}
      <LineToPaste {answers} {invitation} {inviter} {site} bind:installs bind:program />
      <p class="small quiet">
        {t('ui.invite.until', {
          until: formatTime(invitation.expiresMs, clock.todayMs, language.locale),
          addresses: invitation.addresses.join(t('ui.app.list-separator')),
        })}
      </p>
    {/if}
    {#if answers.isPaused === true}
      <p class="note" data-tone="warn">{t('action.replace.paused', { site: name })}</p>
    {/if}
    {#if name !== answers.name}
      <p class="note" role="status">{t('ui.add.other-name', { name, wanted: answers.name })}</p>
    {/if}
    <div aria-live="polite">
      <Card>
        <ul>
          {#each steps as step (step.id)}<TickRow
              {...step}
              title={t(`ui.add.step.${step.id}`)}
            />{/each}
        </ul>
      </Card>
    </div>
  {/if}
  {#if error !== undefined}
    <p class="note" data-tone="bad" role="alert">{describeOrderFailure(error, t).text}</p>
  {/if}
  {#snippet actions()}
    {#if hasJoined}
      {#if onanother}<Button onclick={onanother}>{t('ui.add.another')}</Button>{/if}
      {#if managed !== undefined}
        <Button href={formatRouteAt({ site: name }, { page: 'overview', query: {} })}>
          {t('ui.add.open', { name })}
        </Button>
      {/if}
    {:else if isUnused}
      <Button onclick={onback}>{t('ui.wizard.back')}</Button>
    {:else}
      <Button does="revokeInvitation" onclick={revoke}>{t('ui.add.revoke')}</Button>
    {/if}
  {/snippet}
</Dialog>

<style>
  ul {
    padding: 0;
  }
</style>
