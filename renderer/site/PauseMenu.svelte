<!-- Pauses the import from one site for a chosen time, or resumes it. An empty `site` stands for all. -->
<script lang="ts">
  import Pause from '@lucide/svelte/icons/pause';
  import Play from '@lucide/svelte/icons/play';
  import { nextMorningMs } from '../../proto/text/next-morning.ts';
  import Button from '../components/Button.svelte';
  import Menu from '../components/Menu.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { pause, resume } from '../lib/pause.ts';

  interface Props {
    site: string;
    isPaused: boolean;
    size?: 'low' | 'normal';
  }
  const { site, isPaused, size = 'normal' }: Props = $props();
  const { t } = language;
  const { daemon } = getHost();
  const ends = {
    hour: (nowMs: number) => nowMs + 3_600_000,
    morning: nextMorningMs,
    resumed: () => undefined,
  };
  const items = $derived(
    (['hour', 'morning', 'resumed'] as const).map((end) => ({
      text: t(`ui.site.pause.${end}`),
      does: 'pause' as const,
      onselect: () => {
        const untilMs = ends[end](Date.now());
        pause(daemon, site, untilMs === undefined ? undefined : untilMs + daemonState.offsetMs);
      },
    })),
  );
</script>

{#if !isPaused}
  <Menu
    label={t(site === '' ? 'ui.site.pause.all' : 'ui.pause.pause')}
    icon={Pause}
    {size}
    {items}
  />
  <!-- A pause of all sites only ends for all. -->
{:else if site === '' || daemonState.state?.figures?.pausedAll !== true}
  <Button does="resume" icon={Play} {size} onclick={() => resume(daemon, site)}>
    {t('ui.pause.resume')}<span class="spoken">{site}</span>
  </Button>
{/if}
