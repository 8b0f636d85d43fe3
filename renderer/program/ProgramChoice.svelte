<!-- The server file to send: that of this version, unless the person chooses another. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { codeOf } from '../../proto/actions/action.ts';
  import Button from '../components/Button.svelte';
  import { describeFailure } from '../lib/failure.ts';
  import { language } from '../lib/language.svelte.ts';
  import { openProgram, type OpenedProgram, type Shell } from './opened-program.ts';

  let { shell, program = $bindable() }: { shell: Shell; program: OpenedProgram | undefined } =
    $props();
  const { t } = language;
  let error = $state.raw<unknown>();
  let hasChosen = false;

  async function open(which: 'own' | 'chosen'): Promise<void> {
    const result = await openProgram(shell, which).then(
      (opened) => ({ opened, thrown: undefined }),
      (thrown: unknown) => ({ opened: undefined, thrown }),
    );
    // A checkout builds its own file, which may take longer than choosing another.
    if (codeOf(result.thrown) === 'request.cancelled' || (which === 'own' && hasChosen)) return;
    hasChosen = which === 'chosen';
    [program, error] = [result.opened, result.thrown];
  }
  onMount(() => void open('own'));
</script>

<div class="row">
  <p
    class="small"
    class:quiet={error === undefined}
    class:toned={error !== undefined}
    data-tone="bad"
    aria-live="polite"
  >
    {#if error !== undefined}
      {@const { text, remedy } = describeFailure(error, t)}
      {text}
      {remedy}
    {:else if program === undefined}
      {t('ui.upgrade.opening')}
    {:else}
      <span title={program.name}>
        {t('ui.upgrade.program', {
          version: program.version,
          processor: program.processor,
          megabytes: Math.ceil(program.size / 1e6),
        })}
      </span>
    {/if}
  </p>
  <Button size="low" onclick={() => void open('chosen')}>{t('ui.upgrade.choose')} …</Button>
</div>

<style>
  p {
    flex: 1;
    min-width: 0;
    overflow-wrap: anywhere;
  }
</style>
