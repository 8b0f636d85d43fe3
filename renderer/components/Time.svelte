<!-- A time in the reader's time zone, and in UTC on hover. -->
<script lang="ts">
  import { formatDuration } from '../../proto/status/health.ts';
  import { clock } from '../lib/daemon-state.svelte.ts';
  import { formatBriefly, formatTime, formatUtc } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';

  interface Props {
    timeMs: number;
    /** `age`: how long ago; `left`: how long until then. */
    as?: 'time' | 'age' | 'left';
    /** Only shows the largest unit of a duration, for narrow columns. */
    brief?: boolean;
  }
  const { timeMs, as = 'time', brief = false }: Props = $props();
  const { t } = language;

  const whole = (ms: number): number => Math.max(0, Math.floor(ms / 1_000) * 1_000);
  const seconds = (ms: number): string =>
    brief || whole(ms) === 0 ? formatBriefly(ms, t) : formatDuration(whole(ms), t);
  const shown = $derived.by(() => {
    switch (as) {
      case 'time':
        return formatTime(timeMs, clock.todayMs, language.locale);
      case 'age':
        return t('ui.time.ago', { duration: seconds(clock.daemonMs - timeMs) });
      case 'left':
        return seconds(timeMs - clock.daemonMs);
    }
  });
</script>

<time datetime={new Date(timeMs).toISOString()} title={formatUtc(timeMs)}>{shown}</time>

<style>
  time {
    white-space: nowrap;
  }
</style>
