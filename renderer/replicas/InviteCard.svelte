<!-- Makes the invitations for the missing machines, and shows their codes until they are used. -->
<script lang="ts" module>
  import type { InviteReplicasResponse } from '../../proto/gen/syncer/control/v1/replicas.ts';

  /** The daemon stores no code, so the codes outlive this page. */
  let made = $state.raw<InviteReplicasResponse | undefined>();
</script>

<script lang="ts">
  import type { ReplicaSetup } from '../../proto/gen/syncer/control/v1/replicas.ts';
  import { invitationsOf } from '../../proto/setup/setup-line.ts';
  import LineToPaste from '../add-machine/LineToPaste.svelte';
  import UpgradeWish from '../add-machine/UpgradeWish.svelte';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import { getHost } from '../lib/context.ts';
  import { copyText } from '../lib/copy-text.ts';
  import { clock } from '../lib/daemon-state.svelte.ts';
  import { formatTime } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import { noteFailure } from '../lib/order.ts';
  import { shownSite } from '../manage/names.ts';
  import type { OpenedProgram } from '../program/opened-program.ts';
  import { siteSize } from './view.ts';
  import { formatRoute, router } from '../lib/router.svelte.ts';

  interface Props {
    title: string;
    setup: ReplicaSetup;
    onchange: () => Promise<void>;
  }
  const { title, setup, onchange }: Props = $props();
  const { t } = language;
  const { daemon, shell } = getHost();

  let isBusy = $state(false);
  let installs = $state(shell !== undefined);
  let program = $state.raw<OpenedProgram>();
  let upgradeKey = $state<string>();
  /** The answer from before the codes were made. It stays while the daemon restarts to open its ports. */
  let madeWith = $state.raw<ReplicaSetup | undefined>();
  const missing = $derived(siteSize - 1 - setup.machines.length);
  const open = $derived(madeWith === setup ? (made?.ids ?? []) : setup.openInvitations);
  const all = $derived(
    (made ? invitationsOf(made) : []).map((invitation, at) => ({ invitation, number: at + 1 })),
  );
  const codes = $derived(all.filter(({ invitation }) => open.includes(invitation.id ?? '')));

  $effect(() => {
    // New codes would end those that are on their way to a machine.
    if (router.takes('invite') && missing > 0 && open.length === 0 && setup.obstacle === '')
      void invite();
  });

  async function invite(): Promise<void> {
    isBusy = true;
    try {
      made = await daemon.inviteReplicas({});
      madeWith = setup;
      await onchange();
    } catch (error) {
      noteFailure(error, t);
    }
    isBusy = false;
  }
</script>

<Card {title} padded>
  <div class="section">
    {#if made?.withheld !== undefined}
      <p class="note" data-tone="warn">{t('remote.withheld', { keys: made.withheld })}</p>
    {/if}
    {#if missing <= 0}
      <StateBadge tone="good" calm word={t('ui.replicas.both-in')} />
    {:else if setup.obstacle !== ''}
      <p class="second">{t('ui.replicas.obstacle', { obstacle: setup.obstacle })}</p>
      {#if setup.obstacle === 'open'}
        <div class="tools">
          <Button href={formatRoute({ page: 'clusters', query: {} })}>
            {t('ui.page.clusters')}
          </Button>
        </div>
      {/if}
    {:else}
      <p class="second">{t('ui.replicas.invite-about')}</p>
      {#if codes.length > 0}<UpgradeWish bind:upgradeKey />{/if}
      <!-- By position, because the first line has the choice of the program. -->
      {#each codes as { invitation, number }, at (at)}
        <div class="code" role="group" aria-label={t('ui.replicas.code', { number })}>
          {#if upgradeKey !== undefined}
            <LineToPaste
              answers={{ upgradeKey }}
              {invitation}
              inviter={daemon}
              site={shownSite()}
              isFirst={at === 0}
              bind:installs
              bind:program
            />
          {/if}
          <div class="tools">
            <Button size="low" kind="quiet" onclick={() => void copyText(invitation.code, t)}>
              {t('ui.replicas.copy-code')}
            </Button>
          </div>
        </div>
      {/each}
      {#if made !== undefined && codes.length > 0}
        <p class="small quiet">
          {t('ui.replicas.codes-until', {
            until: formatTime(made.expiresMs, clock.todayMs, language.locale),
            addresses: made.addresses.join(t('ui.app.list-separator')),
          })}
        </p>
      {:else}
        {#if open.length > 0}
          <p class="small quiet">{t('ui.replicas.codes-hidden', { count: open.length })}</p>
        {/if}
        <div class="tools">
          <Button
            kind={setup.phase === 'alone' ? 'main' : 'plain'}
            does="inviteReplicas"
            disabled={isBusy}
            onclick={() => void invite()}
          >
            {open.length > 0
              ? t('ui.replicas.invite-again')
              : t('ui.replicas.invite', { count: missing })}
          </Button>
        </div>
      {/if}
    {/if}
  </div>
</Card>

<style>
  .code {
    display: flex;
    flex-direction: column;
    gap: 6px;
  }
</style>
