<!-- Pauses the import from a site, or both directions, for a chosen time, or resumes. An empty `site` stands for all. -->
<script lang="ts">
  import Pause from '@lucide/svelte/icons/pause';
  import Play from '@lucide/svelte/icons/play';
  import { pauseChoices } from '../../proto/control/pause-choices.ts';
  import Button from '../components/Button.svelte';
  import Menu from '../components/Menu.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { pause, resume } from '../actions/pause.ts';

  interface Props {
    site: string;
    isPaused: boolean;
    size?: 'low' | 'normal' | 'high';
    label?: string;
  }
  const { site, isPaused, size = 'normal', label }: Props = $props();
  const { t } = language;
  const { daemon } = getHost();
  const items = $derived(
    pauseChoices.map(({ direction, end, untilMs }) => ({
      text: t('health.pause.choice', { direction, end }),
      ...(end === 'hour' && { divided: true, heading: t('health.pause.hint', { direction }) }),
      does: 'pause' as const,
      onselect: () => pause(daemon, { name: site, direction, untilMs: untilMs() }),
    })),
  );
</script>

{#if !isPaused}
  <Menu
    label={label ?? t(site === '' ? 'ui.site.pause.all' : 'ui.pause.pause')}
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
