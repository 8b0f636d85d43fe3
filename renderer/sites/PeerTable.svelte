<!-- The other sites: whether each is connected, its copies here, and pending or held changes. -->
<script lang="ts">
  import type { Peer } from '../../proto/gen/syncer/control/v1/control.ts';
  import { stateOfPeer } from '../../proto/topology.ts';
  import Button from '../components/Button.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import Time from '../components/Time.svelte';
  import { getHost } from '../lib/context.ts';
  import { countedHere } from '../lib/counted-here.ts';
  import { clock, daemonState } from '../lib/daemon-state.svelte.ts';
  import { formatCount, formatLag } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import { nextMorningMs, pause, resume } from '../lib/pause.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import { stateLabel, toneOf } from '../lib/labels.ts';

  interface Props {
    peers: readonly Peer[];
    /** Asks whether to remove a site from the pool; undefined if the pool is not closed. */
    onexpel: ((site: string) => void) | undefined;
  }
  const { peers, onexpel }: Props = $props();
  const { t } = language;
  const { daemon } = getHost();
  const own = $derived(daemonState.state?.identity?.cluster ?? '');
  const current = $derived(
    daemonState.connection.state === 'connected' ? daemonState.state : undefined,
  );
  /** Columns that only contain zeros are hidden. */
  const some = $derived({
    pending: peers.some(({ pending }) => pending > 0),
    held: peers.some(({ held }) => held > 0),
    ending: peers.some(({ expiresAtMs }) => expiresAtMs !== undefined),
  });
  const morningMs = $derived(nextMorningMs(Math.max(clock.todayMs, Date.now())));
  const count = (value: number): string => formatCount(value, language.locale);
</script>

<div class="scroll-x">
  <table>
    <thead>
      <tr>
        <th scope="col">{t('ui.column.cluster')}</th>
        <th scope="col">{t('ui.column.state')}</th>
        <th scope="col" class="ample">{t('ui.column.heard')}</th>
        <th scope="col" class="numeric">{t('ui.column.copies')}</th>
        {#if some.pending}
          <th scope="col" class="numeric roomy">{t('ui.column.pending')}</th>
        {/if}
        {#if some.held}<th scope="col" class="numeric roomy">{t('ui.column.held')}</th>{/if}
        <th scope="col" class="numeric roomy" title={t('ui.column.delay-about')}>
          {t('ui.column.delay')}
        </th>
        {#if some.ending}<th scope="col" class="ample">{t('ui.column.kept-for')}</th>{/if}
        <th><span class="spoken">{t('ui.column.action')}</span></th>
      </tr>
    </thead>
    <tbody>
      {#each peers as peer (peer.cluster)}
        {@const word = current === undefined ? 'unknown' : stateOfPeer(peer, current)}
        <tr>
          <th scope="row">
            <a
              href={formatRoute({ page: 'link', query: { from: peer.cluster, to: own } })}
              title={t('ui.clusters.open-link')}>{peer.cluster}</a
            >
          </th>
          <td title={peer.linkReason}>
            <StateBadge tone={toneOf(word)} word={stateLabel(word)} calm />
          </td>
          <td class="ample">
            {#if peer.lastHeardMs === undefined}
              <span class="quiet">{t('ui.time.never')}</span>
            {:else}
              <Time timeMs={peer.lastHeardMs} as="age" />
            {/if}
          </td>
          <td class="numeric">
            <a href={formatRoute({ page: 'instances', query: { cluster: peer.cluster } })}
              >{countedHere(peer.copies) === undefined
                ? stateLabel('unknown')
                : count(peer.copies)}</a
            >
          </td>
          {#if some.pending}
            <td class="numeric roomy">{peer.pending > 0 ? count(peer.pending) : '–'}</td>
          {/if}
          {#if some.held}
            <td class="numeric roomy">
              {#if peer.held > 0}
                <a href={formatRoute({ page: 'held', query: { cluster: peer.cluster } })}
                  >{count(peer.held)}</a
                >
              {:else}–{/if}
            </td>
          {/if}
          <td class="numeric roomy">
            {peer.link === 'connected' && peer.lag?.p50Ms !== undefined
              ? formatLag(peer.lag.p50Ms, peer.lag.p50ErrorMs, language.locale)
              : '–'}
          </td>
          {#if some.ending}
            <td class="ample">
              {#if peer.expiresAtMs === undefined}
                <span class="quiet">–</span>
              {:else}
                <Time timeMs={peer.expiresAtMs} as="left" />
              {/if}
            </td>
          {/if}
          <td class="orders">
            <!-- A pause of all sites only ends for all, with the button above every page. -->
            {#if !peer.paused || daemonState.state?.figures?.pausedAll !== true}
              <Button
                kind="quiet"
                does="pause"
                onclick={() => (peer.paused ? resume : pause)(daemon, peer.cluster)}
                >{peer.paused ? t('ui.pause.resume') : t('ui.pause.pause')}
                <span class="spoken">{peer.cluster}</span></Button
              >
            {/if}
            {#if !peer.paused}
              <span class="wide">
                <Button
                  kind="quiet"
                  does="pause"
                  onclick={() => pause(daemon, peer.cluster, morningMs + daemonState.offsetMs)}
                  >{t('ui.pause.night')}<span class="spoken">{peer.cluster}</span></Button
                >
              </span>
            {/if}
            {#if onexpel !== undefined}
              <span class="wide"
                ><Button kind="quiet" does="expel" onclick={() => onexpel(peer.cluster)}
                  >{t('ui.expel.do')} …<span class="spoken">{peer.cluster}</span></Button
                ></span
              >
            {/if}
          </td>
        </tr>
      {/each}
    </tbody>
  </table>
</div>

<style>
  .orders {
    text-align: end;
  }
</style>
