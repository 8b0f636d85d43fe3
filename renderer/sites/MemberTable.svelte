<!-- Members of the gossip pool, as serf knows them. One that has failed can be removed. -->
<script lang="ts">
  import type { Member } from '../../proto/gen/syncer/control/v1/control.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import Dialog from '../components/Dialog.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import Time from '../components/Time.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { formatDelay } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import { carryOut } from '../lib/order.ts';
  import { stateLabel, toneOf } from '../lib/labels.ts';

  interface Props {
    members: readonly Member[];
    title?: string;
  }
  const { members, title }: Props = $props();
  const { t } = language;
  const { daemon } = getHost();
  let evicted = $state<string | undefined>();

  function forceLeave(): void {
    const node = evicted ?? '';
    evicted = undefined;
    const order = daemon.forceLeave({ node, prune: false });
    void carryOut(order, t, () => t('ui.clusters.force-left', { node }));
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
          <th scope="col">{t('ui.column.member')}</th>
          <th scope="col">{t('ui.column.state')}</th>
          <th scope="col" class="wide">{t('ui.column.address')}</th>
          <th scope="col" class="numeric ample">{t('ui.column.round-trip')}</th>
          <th scope="col" class="ample">{t('ui.column.since')}</th>
          <th scope="col" class="roomy">{t('ui.column.tags')}</th>
        </tr>
      </thead>
      <tbody>
        {#each members as member (member.name)}
          {@const status = daemonState.connection.state === 'connected' ? member.status : 'unknown'}
          {@const isAway = member.workstation === true && member.status === 'failed'}
          <tr>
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
              {#if member.status === 'failed' && !isAway}
                <Button
                  does="forceLeave"
                  kind="danger"
                  size="low"
                  onclick={() => (evicted = member.name)}
                >
                  {t('ui.clusters.force')} …<span class="spoken">{member.name}</span>
                </Button>
              {/if}
            </td>
            <td class="wide"><code>{member.address}:{member.port}</code></td>
            <td class="numeric ample">
              {member.roundTripMs === undefined || status !== 'alive'
                ? '–'
                : formatDelay(member.roundTripMs, language.locale)}
            </td>
            <td class="ample"><Time timeMs={member.sinceMs} as="age" brief /></td>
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
  <Dialog
    title={t('ui.clusters.force-title', { node: evicted })}
    verb={t('ui.clusters.force')}
    danger
    typed={evicted}
    typedLabel={t('ui.clusters.leave-type', { node: evicted })}
    onconfirm={forceLeave}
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
