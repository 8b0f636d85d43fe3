<!-- One direction between two clusters: its delays, what it carries, when both were last equal. -->
<script lang="ts">
  import Button from '../components/Button.svelte';
  import Notice from '../components/Notice.svelte';
  import Page from '../components/Page.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import Time from '../components/Time.svelte';
  import { formatDuration } from '../../proto/health.ts';
  import { plainReason } from '../../proto/system-reason.ts';
  import { getHost } from '../lib/context.ts';
  import { clock, daemonState } from '../lib/daemon-state.svelte.ts';
  import { formatCount, formatDelay } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import { pause } from '../lib/pause.ts';
  import { formatRoute, router } from '../lib/router.svelte.ts';
  import { stateLabel } from '../lib/labels.ts';
  import Conditions from '../overview/Conditions.svelte';
  import { passingOf } from '../shell/standing.ts';
  import { linkSentence } from '../topology/link-labels.ts';
  import { linkStyleOf, toneOfStyle } from '../topology/view.ts';
  import DelayBars from './DelayBars.svelte';
  import Differences from './Differences.svelte';
  import LinkCourse from './LinkCourse.svelte';
  import Loading from '../components/Loading.svelte';

  const { t } = language;
  const { daemon } = getHost();
  const from = $derived(router.get('from'));
  const to = $derived(router.get('to'));
  const own = $derived(daemonState.state?.identity?.cluster ?? '');
  const link = $derived(
    daemonState.state?.links?.links.find((one) => one.from === from && one.to === to),
  );
  const other = $derived(from === own ? to : from);
  const peer = $derived(daemonState.state?.peers?.peers.find(({ cluster }) => cluster === other));
  /** Consumers do not get the same, whatever the two syncers hold. */
  const differences = $derived((link?.differences ?? 0) + (link?.unreachable ?? 0));
  const stale = $derived(daemonState.connection.state !== 'connected');
  /** What is wrong in this direction, with the remedy. */
  const troubles = $derived(
    passingOf(daemonState.state?.summary?.conditions ?? []).filter(
      ({ code, subject }) =>
        subject === other && (to === own ? code.startsWith('peer-') : code.endsWith('-there')),
    ),
  );
  const look = $derived(link === undefined || stale ? 'unknown' : linkStyleOf(link));
  const delay = (ms: number | undefined): string =>
    ms === undefined ? stateLabel('unknown') : formatDelay(ms, language.locale);
</script>

<Page title={t('ui.link.title', { from, to })}>
  {#snippet sentence()}
    <p>
      <StateBadge
        tone={toneOfStyle(look)}
        word={stateLabel(link === undefined || stale ? 'unknown' : link.state)}
        compact
      />
      {#if daemonState.state === undefined}
        <Loading text={t('ui.overview.not-yet')} brief />
      {:else if link === undefined}
        {t('ui.link.none', { from, to })}
      {:else}
        {linkSentence(link, clock.daemonMs)}
      {/if}
    </p>
  {/snippet}
  {#snippet actions()}
    {#if link !== undefined}
      <Button kind="quiet" onclick={() => router.go('link', { from: to, to: from })}
        >{t('ui.link.reverse')}</Button
      >
    {/if}
    <!-- Only what comes from a site can be paused here. -->
    {#if peer?.paused === false && to === own}
      <Button does="pause" onclick={() => pause(daemon, peer.cluster)}>
        <span aria-hidden="true">‖</span>
        {t('ui.pause.pause')}
      </Button>
    {/if}
  {/snippet}

  {#if link !== undefined}
    {#if !stale}<Conditions conditions={troubles} />{/if}
    {#if link.lag === undefined}
      <Notice
        tone="unknown"
        word={stateLabel('unknown')}
        text={t('ui.link.measured-there', { cluster: to })}
      />
    {:else}
      <section class="section" aria-labelledby="delay">
        <h2 id="delay">{t('ui.link.delay')}</h2>
        <p class="quiet">
          {t('ui.link.delay-about', {
            samples: link.lag.samples,
            window: formatDuration(link.lag.windowSeconds * 1_000, t),
          })}
        </p>
        {#if link.lag.p50Ms !== undefined}
          <DelayBars lag={link.lag} stale={look !== 'measured'} />
          <LinkCourse id={`${from}>${to}`} medianMs={link.lag.p50Ms} nowMs={daemonState.heardMs} />
        {/if}
      </section>
    {/if}

    <section class="section" aria-labelledby="facts">
      <h2 id="facts">{t('ui.link.facts')}</h2>
      <dl class="pairs">
        <dt>{t('ui.link.carried')}</dt>
        <dd>
          {#if link.instances === undefined}
            {t('ui.link.only-there', { cluster: to })}
          {:else}
            <a href={formatRoute({ page: 'instances', query: { cluster: from } })}
              >{t('ui.topology.exports', { count: link.instances })}</a
            >
          {/if}
        </dd>
        <dt>{t('ui.column.equal')}</dt>
        <dd>
          {#if differences > 0}
            {t('ui.link.differ', { count: differences, cluster: from })}
          {:else if link.provenEqualMs === undefined}
            {link.lag === undefined ? t('ui.link.only-there', { cluster: to }) : t('ui.time.never')}
          {:else}
            {t('ui.link.identical')}
            <Time timeMs={link.provenEqualMs} />
            (<Time timeMs={link.provenEqualMs} as="age" />)
          {/if}
          {#if link.leftOut !== undefined && link.leftOut > 0}
            <span class="quiet">{t('ui.link.left-out', { count: link.leftOut })}</span>
          {/if}
        </dd>
        {#if link.acknowledgedRevision !== undefined}
          <dt>{t('ui.link.acknowledged')}</dt>
          <dd>
            {t('ui.link.acknowledged-value', {
              revision: link.acknowledgedRevision,
              newest: daemonState.state?.figures?.exportRevision ?? 0,
            })}
          </dd>
        {/if}
        <dt>{t('ui.column.round-trip')}</dt>
        <dd>{delay(link.roundTripMs)}</dd>
        <dt>{t('ui.link.transport')}</dt>
        <dd>
          {link.transport === ''
            ? t('ui.link.not-open')
            : t('ui.link.opened-by', { site: link.transport === 'push' ? from : to })}
        </dd>
        {#if peer !== undefined && to === own}
          <dt>{t('ui.column.heard')}</dt>
          <dd>
            {#if peer.lastHeardMs === undefined}{t('ui.time.never')}{:else}
              <Time timeMs={peer.lastHeardMs} as="age" />{/if}
          </dd>
          <dt>{t('ui.column.pending')}</dt>
          <dd>{formatCount(peer.pending, language.locale)}</dd>
          <dt>{t('ui.column.held')}</dt>
          <dd>
            <a href={formatRoute({ page: 'held', query: { cluster: from } })}
              >{formatCount(peer.held, language.locale)}</a
            >
          </dd>
          <dt>{t('ui.link.clock')}</dt>
          <dd>
            {peer.clockOffsetMs === undefined
              ? stateLabel('unknown')
              : t('ui.link.clock-value', {
                  offset: formatDuration(Math.abs(peer.clockOffsetMs), t),
                  direction: peer.clockOffsetMs < 0 ? 'behind' : 'ahead',
                })}
          </dd>
        {/if}
        {#if link.reason !== ''}
          <dt>{t('ui.column.reason')}</dt>
          <dd>{plainReason(link.reason, t)}</dd>
        {/if}
      </dl>
    </section>
    {#if peer !== undefined && to === own}<Differences cluster={from} />{/if}
  {/if}
</Page>
