<!-- Members of the gossip pool, as serf knows them. One that has failed can be removed. -->
<script lang="ts">
  import type { Member } from '../../proto/gen/syncer/control/v1/control.ts';
  import { memberState } from '../../proto/status/site-state.ts';
  import { compareNames } from '../../proto/text/compare-names.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import Dialog from '../components/Dialog.svelte';
  import SortButton from '../components/table/SortButton.svelte';
  import { sorted } from '../components/table/sorting.ts';
  import StateBadge from '../components/StateBadge.svelte';
  import Time from '../components/Time.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { formatDelay } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import { carryOut } from '../lib/order.ts';
  import { stateLabel, toneOf } from '../lib/labels.ts';
  import { status as shown } from '../lib/status.svelte.ts';

  interface Props {
    members: readonly Member[];
    title?: string;
  }
  const { members, title }: Props = $props();
  const { t } = language;
  const { daemon } = getHost();
  const ownSite = $derived(daemonState.state?.identity?.cluster);
  const hasSites = $derived(members.some(({ cluster }) => cluster !== '' && cluster !== ownSite));
  const rows = $derived(
    sorted(
      members.toSorted((a, b) => compareNames(`${a.cluster} ${a.name}`, `${b.cluster} ${b.name}`)),
      {
        site: ({ cluster }) => cluster,
        member: ({ name }) => name,
        state: ({ status }) => stateLabel(status),
        address: ({ address, port }) => `${address}:${port}`,
        'round-trip': ({ roundTripMs }) => roundTripMs,
        since: ({ sinceMs }) => sinceMs,
      },
      'members',
    ),
  );
  let evicted = $state.raw<Member>();

  /** A member often has a name that nobody has chosen, such as `vm-10.0.0.7-30190`. */
  const titleOf = ({ name, cluster }: Member): string =>
    cluster === '' || cluster === name ? name : `${cluster} / ${name}`;

  function forceLeave(member: Member): void {
    evicted = undefined;
    const order = daemon.forceLeave({ node: member.name, prune: false });
    void carryOut(order, t, () => t('ui.clusters.force-left', { node: titleOf(member) }));
  }

  const tagsOf = (tags: Readonly<Record<string, string>>): string =>
    Object.entries(tags)
      .map(([name, value]) => `${name}=${value}`)
      .join('\n');
</script>

<Card title={title ?? t('ui.clusters.members')}>
  <div class="scroll-x">
    <table>
      <thead>
        <tr>
          {#if hasSites}<th scope="col">
              <SortButton by="site" list="members" text={t('ui.column.cluster')} />
            </th>{/if}
          <th scope="col">
            <SortButton by="member" list="members" text={t('ui.column.member')} />
          </th>
          <th scope="col"><SortButton by="state" list="members" text={t('ui.column.state')} /></th>
          <th scope="col" class="wide">
            <SortButton by="address" list="members" text={t('ui.column.address')} />
          </th>
          <th scope="col" class="numeric ample">
            <SortButton by="round-trip" list="members" text={t('ui.column.round-trip')} />
          </th>
          <th scope="col" class="ample">
            <SortButton by="since" list="members" text={t('ui.column.since')} />
          </th>
          <th scope="col" class="roomy">{t('ui.column.tags')}</th>
        </tr>
      </thead>
      <tbody>
        {#each rows as member (member.name)}
          {@const status =
            daemonState.connection.state === 'connected'
              ? memberState(member, shown.sites)
              : 'unknown'}
          {@const isAway = member.workstation === true && member.status === 'failed'}
          <tr>
            {#if hasSites}<td class="medium">{member.cluster || '–'}</td>{/if}
            <th scope="row">
              {member.self ? t('ui.clusters.self', { name: member.name }) : member.name}
              {#if member.workstation === true}<span class="tag">
                  {t('ui.manage.workstation')}
                </span>{/if}
            </th>
            <td>
              <StateBadge
                tone={isAway ? 'off' : toneOf(status)}
                word={isAway ? t('ui.manage.offline') : stateLabel(status)}
                calm
              />
              {#if status === 'failed' && !isAway}
                <Button
                  does="forceLeave"
                  kind="danger"
                  size="low"
                  onclick={() => (evicted = member)}
                >
                  {t('ui.clusters.force')} …<span class="spoken">{titleOf(member)}</span>
                </Button>
              {/if}
            </td>
            <td class="wide"><code>{member.address}:{member.port}</code></td>
            <td class="numeric ample">
              {member.roundTripMs === undefined || status !== 'alive'
                ? '–'
                : formatDelay(member.roundTripMs, language.locale)}
            </td>
            <td class="ample">
              {#if memberState(member, shown.sites) === member.status}<Time
                  timeMs={member.sinceMs}
                  as="age"
                  brief
                />{:else}–{/if}
            </td>
            <td class="roomy">
              <details>
                <summary>{Object.keys(member.tags).length}</summary>
                <pre class="mono">{tagsOf(member.tags)}</pre>
              </details>
            </td>
          </tr>
        {/each}
      </tbody>
    </table>
  </div>
</Card>

{#if evicted !== undefined}
  {@const member = evicted}
  <Dialog
    title={t('ui.clusters.force-title', { node: titleOf(member) })}
    verb={t('ui.clusters.force')}
    danger
    typed={member.name}
    typedLabel={t('ui.clusters.leave-type', { node: member.name })}
    onconfirm={() => forceLeave(member)}
    oncancel={() => (evicted = undefined)}
  >
    <p>{t('ui.clusters.force-about')}</p>
  </Dialog>
{/if}

<style>
  pre {
    margin: 0;
  }
</style>
