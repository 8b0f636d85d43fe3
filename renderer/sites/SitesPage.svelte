<!-- The members of the pool, the state of each cluster, and failed attempts to join. -->
<script lang="ts">
  import Button from '../components/Button.svelte';
  import Choice from '../components/Choice.svelte';
  import Notice from '../components/Notice.svelte';
  import Page from '../components/Page.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import { isErrorCode } from '../../proto/errors.ts';
  import { formatDuration } from '../../proto/health.ts';
  import { access } from '../lib/access.svelte.ts';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { carryOut } from '../lib/order.ts';
  import { formatRoute, router } from '../lib/router.svelte.ts';
  import { stateLabel } from '../lib/labels.ts';
  import { passingOf } from '../shell/standing.ts';
  import Conditions from '../overview/Conditions.svelte';
  import Dialog from '../components/Dialog.svelte';
  import { writeInvitation } from '../wizard/invitation.ts';
  import ExpelDialog from './ExpelDialog.svelte';
  import InviteDialog from './InviteDialog.svelte';
  import JoinPool from './JoinPool.svelte';
  import Loading from '../components/Loading.svelte';
  import Lookup from './Lookup.svelte';
  import MemberTable from './MemberTable.svelte';
  import PeerTable from './PeerTable.svelte';
  import SecurePool from './SecurePool.svelte';

  const { t } = language;
  const { daemon } = getHost();
  let leaving = $state(false);
  /** How long a planned absence lasts in milliseconds; 0 if unknown. */
  let back = $state('0');
  const hourMs = 3_600_000;
  const absences = $derived([
    { value: '0', text: t('ui.clusters.leave-back-unknown') },
    ...[0.5, 2, 8, 24, 72].map((hours) => ({
      value: String(hours * hourMs),
      text: formatDuration(hours * hourMs, t),
    })),
  ]);
  let evicted = $state<string | undefined>();
  let inviting = $state(false);
  let expelled = $state<string | undefined>();

  const cluster = $derived(router.get('cluster'));
  const state_ = $derived(daemonState.state);
  const peers = $derived(
    (state_?.peers?.peers ?? []).filter((peer) => cluster === '' || peer.cluster === cluster),
  );
  const members = $derived(
    (state_?.members?.members ?? []).filter(
      (member) => cluster === '' || member.cluster === cluster,
    ),
  );
  const failures = $derived(state_?.members?.joinFailures ?? []);
  const own = $derived(state_?.identity?.cluster ?? '');
  /** Why a site is silent, and members that could not be decrypted, merged or understood. */
  const troubles = $derived(
    passingOf(state_?.summary?.conditions ?? []).filter(
      ({ code, subject }) =>
        /^(pool|name)-|same-registry$/.test(code) ||
        (/^peer-|^(paused|refused)-there$/.test(code) && (cluster === '' || cluster === subject)),
    ),
  );
  const alive = $derived(members.filter(({ status }) => status === 'alive').length);
  const pool = $derived(state_?.pool);
  const self = $derived(state_?.members?.members.find((member) => member.self));
  const hasCompany = $derived((state_?.members?.members.length ?? 0) > 1);
  /** The invitation to an open pool. It needs no code, only an address. */
  const openAddress = $derived(
    pool?.standing === 'open' && hasCompany && self !== undefined
      ? writeInvitation([`${self.address}:${self.port}`])
      : '',
  );
  const mayJoin = $derived(
    pool !== undefined &&
      (pool.expelledBy !== '' ||
        pool.standing === 'local' ||
        pool.standing === 'waiting' ||
        (pool.standing === 'open' && !hasCompany)),
  );
  const node = $derived(state_?.identity?.node ?? '');

  function failureText(reason: string, address: string, detail: string): [string, string] {
    const code = `join.${reason}`;
    if (!isErrorCode(code)) return [`${address}: ${detail}`, ''];
    return [
      t(`errors.${code}.text`, { address, detail }),
      t(`errors.${code}.remedy`, { address, detail }),
    ];
  }

  async function leave(): Promise<void> {
    leaving = false;
    const forMs = Number(back);
    await carryOut(daemon.leave(forMs === 0 ? {} : { forMs }), t, () => t('ui.clusters.left'));
  }

  async function forceLeave(): Promise<void> {
    const gone = evicted ?? '';
    evicted = undefined;
    await carryOut(daemon.forceLeave({ node: gone, prune: false }), t, () =>
      t('ui.clusters.force-left', { node: gone }),
    );
  }
</script>

<Page title={t('ui.page.clusters')}>
  {#snippet sentence()}
    <p>
      {#if state_?.members === undefined}
        <Loading text={t('ui.loading.members')} brief />
      {:else if state_.members.joinState === 'off'}
        {t('ui.clusters.no-pool')}
      {:else}
        {t('ui.clusters.sentence', {
          alive,
          silent: members.filter(({ status }) => status === 'failed').length,
          clusters: peers.length + Number(cluster === '' || cluster === own),
        })}
      {/if}
      {#if cluster !== ''}
        <a href={formatRoute({ page: 'clusters', query: {} })}
          >{t('ui.clusters.only', { cluster })}</a
        >
      {/if}
    </p>
  {/snippet}
  {#snippet actions()}
    {#if pool?.standing !== 'own'}
      <Button does="invite" kind="main" onclick={() => (inviting = true)}
        >{t('ui.invite.title')}</Button
      >
    {/if}
  {/snippet}

  <SecurePool />
  {#each failures as { address, reason, detail }, index (index)}
    {@const [text, remedy] = failureText(reason, address, detail)}
    <Notice tone="bad" word={stateLabel('failed')} {text} {remedy} />
  {/each}
  <Conditions conditions={troubles} />

  <!-- Without a state, “none” would be wrong. -->
  {#if state_ !== undefined}
    {#if cluster === '' || cluster !== own}
      <section class="section" aria-labelledby="peers">
        <h2 id="peers">{t('ui.clusters.peers')}</h2>
        {#if peers.length === 0}
          <p class="quiet">{t('ui.empty.clusters')}</p>
        {:else}
          <PeerTable
            {peers}
            onexpel={pool?.standing === 'closed' ? (site: string) => (expelled = site) : undefined}
          />
        {/if}
      </section>
    {/if}

    {#if mayJoin && access.may('joinPool')}<JoinPool />{/if}

    <section class="section" aria-labelledby="members">
      <h2 id="members">{t('ui.clusters.members')}</h2>
      {#if members.length === 0}
        <p class="quiet">{t('ui.empty.members')}</p>
      {:else}
        <MemberTable {members} onforce={(name: string) => (evicted = name)} />
      {/if}
      <div class="tools">
        <Button does="leave" onclick={() => (leaving = true)}>{t('ui.clusters.leave')} …</Button>
      </div>
    </section>

    <Lookup />
  {/if}
</Page>

{#if inviting}
  <InviteDialog address={openAddress} onclose={() => (inviting = false)} />
{:else if expelled !== undefined}
  <ExpelDialog
    site={expelled}
    copies={peers.find((peer) => peer.cluster === expelled)?.copies ?? 0}
    onclose={() => (expelled = undefined)}
  />
{/if}

{#if leaving}
  <Dialog
    title={t('ui.clusters.leave-title')}
    verb={t('ui.clusters.leave')}
    danger
    typed={node}
    typedLabel={t('ui.clusters.leave-type', { node })}
    onconfirm={() => void leave()}
    oncancel={() => (leaving = false)}
  >
    <p>{t('ui.clusters.leave-about')}</p>
    <Choice
      label={t('ui.clusters.leave-back')}
      value={back}
      options={absences}
      onchange={(value: string) => (back = value)}
      shown
    />
    <p>
      <StateBadge tone="warn" word={stateLabel('warning')} compact />
      {t('ui.clusters.leave-copies', { count: state_?.figures?.foreignInstances ?? 0 })}
    </p>
  </Dialog>
{:else if evicted !== undefined}
  <Dialog
    title={t('ui.clusters.force-title', { node: evicted })}
    verb={t('ui.clusters.force')}
    danger
    typed={evicted}
    typedLabel={t('ui.clusters.leave-type', { node: evicted })}
    onconfirm={() => void forceLeave()}
    oncancel={() => (evicted = undefined)}
  >
    <p>{t('ui.clusters.force-about')}</p>
  </Dialog>
{/if}
