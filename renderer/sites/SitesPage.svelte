<!-- All sites, those with a problem first, and then this site with its replicas. -->
<script lang="ts">
  import Plus from '@lucide/svelte/icons/plus';
  import Server from '@lucide/svelte/icons/server';
  import { isErrorCode } from '../../proto/errors.ts';
  import { having } from '../../proto/status/conditions.ts';
  import { memberState } from '../../proto/status/site-state.ts';
  import { isLimited } from '../../proto/status/limited.ts';
  import AddMachine from '../add-machine/AddMachine.svelte';
  import OpenInvitations from '../add-machine/OpenInvitations.svelte';
  import { status } from '../lib/status.svelte.ts';
  import { isWorkstation } from '../../proto/status/workstation.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import ExportMenu from '../components/ExportMenu.svelte';
  import FilterBox from '../components/FilterBox.svelte';
  import Loading from '../components/Loading.svelte';
  import Notice from '../components/Notice.svelte';
  import Page from '../components/Page.svelte';
  import { access } from '../lib/access.svelte.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { stateLabel } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import { router } from '../lib/router.svelte.ts';
  import IncidentList from '../overview/IncidentList.svelte';
  import InviteDialog from './InviteDialog.svelte';
  import JoinPool from './JoinPool.svelte';
  import Lookup from './Lookup.svelte';
  import MemberTable from './MemberTable.svelte';
  import { openInvitation } from './open-invitation.ts';
  import OwnSite from './OwnSite.svelte';
  import SecurePool from './SecurePool.svelte';
  import { exportColumns, headlineOf, listed } from './site-list.ts';
  import SiteTable from './SiteTable.svelte';

  const { t } = language;
  let inviting = $state(false);
  let isAdding = $state(false);
  $effect(() => {
    if (access.may('invite') && router.takes('add-machine')) isAdding = true;
    if (access.may('invite') && router.takes('invite')) inviting = true;
  });

  const current = $derived(daemonState.state);
  const isOutdated = $derived(daemonState.connection.state !== 'connected');
  const { sites } = $derived(status);
  const text = $derived(router.get('text'));
  const rows = $derived(listed(sites, text));
  const members = $derived(current?.members?.members ?? []);
  /** Members that are no syncer of any site that has a page. */
  const otherMembers = $derived(
    members.filter(({ self, cluster }) => {
      const isOwn = self || cluster === current?.identity?.cluster;
      return !isOwn && !sites.some(({ name }) => name === cluster);
    }),
  );
  /** Failures, and members that could not be decrypted, merged or understood. The rest is on the page of each site. */
  const problems = $derived(
    status.incidents.filter(
      ({ failure, condition }) => failure ?? (condition && having('area', 'pool')(condition)),
    ),
  );
  const pool = $derived(current?.pool);
  /** A workstation synchronises with no site, so it only knows them as members. */
  const onlyManages = $derived(isWorkstation(current) && otherMembers.length > 0);
  const isAlone = $derived(sites.length === 0 && !onlyManages);
  /** A member that hears nobody may need a new address of its pool, or another pool. */
  const isCutOff = $derived(
    pool?.standing === 'closed' &&
      pool.expelledBy === '' &&
      pool.sites.some((name) => name !== current?.identity?.cluster) &&
      (onlyManages
        ? otherMembers.every((one) => one.status !== 'alive')
        : sites.every(({ peer }) => peer?.link !== 'connected')),
  );
  const mayJoin = $derived(
    pool !== undefined &&
      (isCutOff ||
        pool.expelledBy !== '' ||
        pool.standing === 'local' ||
        pool.standing === 'waiting' ||
        (pool.standing === 'open' && members.length < 2)),
  );

  function failureText(reason: string, address: string, detail: string): [string, string] {
    const code = `join.${reason}`;
    if (!isErrorCode(code)) return [`${address}: ${detail}`, ''];
    return [
      t(`errors.${code}.text`, { address, detail }),
      t(`errors.${code}.remedy`, { address, detail }),
    ];
  }
</script>

<Page
  title={t('ui.page.clusters')}
  headline={isOutdated
    ? t('ui.page.clusters')
    : onlyManages
      ? t('ui.manage.members', { count: otherMembers.length })
      : headlineOf(sites)}
>
  {#snippet sentence()}
    <p>
      {#if current?.members === undefined}
        <Loading text={t('ui.loading.members')} brief />
      {:else if current.members.joinState === 'off'}
        {t('ui.clusters.no-pool')}
      {:else if isAlone}
        {t('ui.sites.invite-or-join')}
      {:else if !isOutdated}
        {t('ui.sites.sentence', {
          alive: members.filter((one) => memberState(one, sites) === 'alive').length,
          silent: members.filter((one) => memberState(one, sites) === 'failed').length,
        })}
      {/if}
    </p>
  {/snippet}
  {#snippet actions()}
    {#if pool?.standing !== 'own' && openInvitation(current) === ''}
      <Button does="invite" icon={Server} onclick={() => (isAdding = true)}>
        {t('ui.add.title')}
      </Button>
    {/if}
    {#if pool?.standing !== 'own' && !isLimited(current)}
      <Button
        does="invite"
        kind={isAlone && pool?.standing !== 'open' ? 'main' : 'plain'}
        icon={Plus}
        onclick={() => (inviting = true)}
      >
        {t('ui.invite.title')}
      </Button>
    {/if}
  {/snippet}

  <SecurePool />
  {#each current?.members?.joinFailures ?? [] as { address, reason, detail }, index (index)}
    {@const [said, remedy] = failureText(reason, address, detail)}
    <Notice tone="bad" word={stateLabel('failed')} text={said} {remedy} />
  {/each}
  <IncidentList incidents={problems} />

  {#if current !== undefined}
    {#if sites.length > 0}
      <div class="tools">
        <FilterBox
          value={text}
          label={t('ui.sites.filter')}
          onchange={(value: string) => router.refine({ text: value, cluster: '' })}
        />
        <div class="end">
          <ExportMenu name="sites" columns={exportColumns()} rows={() => rows} />
        </div>
      </div>
      <Card padded={rows.length === 0}>
        {#if rows.length === 0}
          <p class="quiet" role="status">{t('ui.sites.no-match', { text })}</p>
        {:else}
          <div class="scroll-x"><SiteTable sites={rows} /></div>
        {/if}
      </Card>
    {/if}
    {#if mayJoin && access.may('joinPool')}<JoinPool isMember={isCutOff} />{/if}
    {#if pool?.standing === 'closed' || pool?.standing === 'closing'}<OpenInvitations />{/if}
    <OwnSite {current} />
    {#if otherMembers.length > 0}<MemberTable
        members={otherMembers}
        title={t('ui.sites.other-members')}
      />{/if}
    {#if sites.length > 0}<Lookup />{/if}
  {/if}
</Page>

{#if isAdding}<AddMachine onclose={() => (isAdding = false)} />{/if}
{#if inviting}
  <InviteDialog address={openInvitation(current)} onclose={() => (inviting = false)} />
{/if}
