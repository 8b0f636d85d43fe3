<!-- Pausing is one click; what undoes it is then shown on every page (shell/Standing.svelte). -->
<script lang="ts">
  import Button from '../components/Button.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { pause } from '../lib/pause.ts';

  const { t } = language;
  const { daemon } = getHost();
</script>

{#if daemonState.state?.figures?.pausedAll !== true}
  <Button does="pause" onclick={() => pause(daemon, '')}>
    <span aria-hidden="true">‖</span>
    {t('ui.pause.pause')}
  </Button>
{/if}
