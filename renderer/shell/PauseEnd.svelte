<!-- What a pause stops, and when it ends: by hand, or by itself at a time that fits a night or an hour of work. -->
<script lang="ts">
  import { pauseDirections, type PauseDirection } from '../../proto/control/pause-choices.ts';
  import { timeOfDay } from '../../proto/status/health.ts';
  import { nextMorningMs } from '../../proto/text/next-morning.ts';
  import Choice from '../components/Choice.svelte';
  import { getHost } from '../lib/context.ts';
  import { clock, daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { pause } from '../actions/pause.ts';

  /** Empty: all. */
  const { cluster }: { cluster: string } = $props();
  const { t } = language;
  const { daemon } = getHost();
  const hourMs = 3_600_000;

  const paused = $derived(
    cluster === ''
      ? daemonState.state?.figures
      : daemonState.state?.peers?.peers.find((peer) => peer.cluster === cluster),
  );
  const untilMs = $derived(paused?.pausedUntilMs);
  const morningMs = $derived(nextMorningMs(Math.max(clock.todayMs, Date.now())));
  const until = (ms: number): string =>
    t('ui.pause.until', { time: timeOfDay(ms, t, clock.todayMs) });
  const options = $derived([
    { value: 'never', text: t('ui.pause.until-resumed') },
    ...(untilMs === undefined ? [] : [{ value: 'chosen', text: until(untilMs) }]),
    { value: 'hour', text: t('ui.pause.for-hour') },
    { value: 'morning', text: until(morningMs) },
  ]);

  /** A choice that the daemon refuses lasts only until its next state. */
  let direction: PauseDirection = $derived(paused?.exportPaused === true ? 'both' : 'import');

  function choose(value: string): void {
    const ends: Readonly<Record<string, number | undefined>> = {
      hour: Date.now() + hourMs,
      morning: morningMs,
    };
    pause(daemon, { name: cluster, untilMs: ends[value] });
  }
</script>

<Choice
  label={t('ui.pause.direction')}
  value={direction}
  options={pauseDirections.map((value) => ({
    value,
    text: t('ui.pause.stops', { direction: value }),
  }))}
  onchange={(chosen: PauseDirection) => {
    direction = chosen;
    pause(daemon, {
      name: cluster,
      direction: chosen,
      untilMs: untilMs && untilMs - daemonState.offsetMs,
    });
  }}
/>
<Choice
  label={t('ui.pause.end')}
  value={untilMs === undefined ? 'never' : 'chosen'}
  {options}
  onchange={choose}
/>
