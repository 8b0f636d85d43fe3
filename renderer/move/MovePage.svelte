<!-- From an old registry to a new one, and whether the old one can be switched off. -->
<script lang="ts">
  import Power from '@lucide/svelte/icons/power';
  import { untrack } from 'svelte';
  import type { MoveReport } from '../../proto/gen/syncer/control/v1/move.ts';
  import Button from '../components/Button.svelte';
  import Failed from '../components/Failed.svelte';
  import Loading from '../components/Loading.svelte';
  import Notice from '../components/Notice.svelte';
  import Page from '../components/Page.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { formatDay } from '../lib/format.ts';
  import { registryLabel, stateLabel } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import { router } from '../lib/router.svelte.ts';
  import { whileVisible } from '../lib/visibility.ts';
  import VerdictSign from '../overview/VerdictSign.svelte';
  import EndDialog from './EndDialog.svelte';
  import { ending } from './ending.svelte.ts';
  import { chooseHeading, titleOf, type End } from './heading.ts';
  import MoveActions from './MoveActions.svelte';
  import { Moves } from './moves.svelte.ts';
  import NoMove from './NoMove.svelte';
  import Report from './Report.svelte';
  import StartDialog from './StartDialog.svelte';

  const { t } = language;
  const moves = new Moves(getHost().daemon);
  let isStarting = $state(false);
  let asked = $state.raw<{ end: End; report: MoveReport }>();

  const list = $derived(moves.list.value);
  const pair = $derived(moves.pair);
  const report = $derived(ending.now === undefined ? moves.report.value : undefined);
  const error = $derived(moves.list.error ?? moves.report.error);
  const isConnected = $derived(daemonState.connection.state === 'connected');
  const isCurrent = $derived(isConnected && error === undefined);
  const heading = $derived(
    chooseHeading({ list, pair, report, isCurrent, ending: ending.now }, t, (timeMs) =>
      formatDay(timeMs, language.locale),
    ),
  );
  const second = $derived(list?.secondDaemon);

  // A new address, a new connection and the end of a move are followed at once.
  $effect(() => {
    dependOn([router.route, isConnected, ending.now]);
    return untrack(() => whileVisible(() => moves.follow()));
  });

  function showRecorded(): void {
    isStarting = false;
    asked = undefined;
    if (router.route.page === 'move') router.refine({ view: '', from: '', to: '', except: '' });
  }
</script>

{#snippet sign()}
  {@const isVerdict = report !== undefined && ['good', 'warn'].includes(heading?.tone ?? '')}
  <VerdictSign tone={heading?.tone ?? 'unknown'} icon={isVerdict ? Power : undefined} />
{/snippet}

<Page
  title={report === undefined ? t('ui.page.move') : titleOf(report, t)}
  parent={report === undefined ? undefined : 'move'}
  headline={heading?.headline ?? t('ui.page.move')}
  verdict={heading?.tone !== undefined}
  sign={heading?.tone === undefined ? undefined : sign}
>
  {#snippet sentence()}
    <p>
      {#if heading}{heading.detail}{:else}<Loading text={t('ui.loading.move')} {error} brief />{/if}
    </p>
  {/snippet}
  {#snippet actions()}
    {#if report !== undefined}
      {@const shown = report}
      <MoveActions
        {report}
        {isCurrent}
        load={(offset: number, limit: number) => moves.load(offset, limit)}
        onend={(end: End) => (asked = { end, report: shown })}
      />
    {:else if moves.report.error !== undefined && ending.now === undefined}
      <Button onclick={() => router.go('move', { view: 'choose' })}>{t('ui.move.choose')}</Button>
    {/if}
  {/snippet}

  {#if ending.now === undefined}
    {#if second?.state === 'failed'}
      <Notice
        tone="bad"
        word={stateLabel('failed')}
        text={t('ui.move.second-failed', { site: second.site, problem: second.problem })}
        remedy={t('ui.move.second-failed-remedy', { directory: second.dataDirectory })}
      />
    {/if}
    {#if error !== undefined && second?.state !== 'starting'}
      <Failed
        what={t('ui.page.move')}
        {error}
        shownSinceMs={report === undefined ? 0 : moves.report.loadedMs}
        onretry={() => void moves.refresh()}
      />
    {/if}
    {#if report !== undefined}
      <Report {report} onmore={moves.showMore} onrecorded={() => void moves.refresh()} />
    {:else if list !== undefined && heading !== undefined && heading.tone !== 'busy'}
      <NoMove {list} onstart={() => (isStarting = true)} />
    {/if}
  {/if}
</Page>

{#if isStarting}
  <StartDialog
    registry={registryLabel(daemonState.state?.registry?.kind ?? '')}
    onstarted={showRecorded}
    onclose={() => (isStarting = false)}
  />
{/if}
{#if asked !== undefined}
  <EndDialog {...asked} ondone={showRecorded} onclose={() => (asked = undefined)} />
{/if}
