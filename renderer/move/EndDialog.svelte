<!-- Finishes a move, or goes back. Shows the daemon's plan and who would lose what, and asks for the site that ends. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { endMove, textOfStep } from '../../proto/actions/end-move.ts';
  import { typedName } from '../../proto/actions/action.ts';
  import type { MoveReport, MoveStep } from '../../proto/gen/syncer/control/v1/move.ts';
  import ActionDialog from '../actions/ActionDialog.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { acceptedPlaces } from './accepted.ts';
  import { ending } from './ending.svelte.ts';
  import { namesOf, type End } from './heading.ts';

  const props: { end: End; report: MoveReport; ondone: () => void; onclose: () => void } = $props();
  const { end, report, ondone, onclose } = untrack(() => ({ ...props }));
  const { t } = language;
  const names = namesOf(report, t);
  const typed = typedName(report[end === 'finish' ? 'from' : 'to']?.site?.name ?? '', t);
  const base = endMove({ end, except: acceptedPlaces(), force: 'if-shown' });
  const action: typeof base = {
    ...base,
    heading: () => ({ ...base.heading(t), title: t(`ui.move.${end}.title`, names) }),
    describe: (plan) => ({ ...base.describe(plan, t), typed }),
    apply(site, plan) {
      site.onProgress?.(() => t(`ui.move.${end}.busy`, names));
      return ending.follow(end, report, base.apply(site, plan));
    },
  };
</script>

<ActionDialog {action} {ondone} {onclose}>
  {#snippet details({ steps }: { steps: readonly MoveStep[] })}
    <ol aria-label={t('ui.move.plan')}>
      {#each steps as step, index (index)}<li>{textOfStep(step, t)}</li>{/each}
    </ol>
  {/snippet}
</ActionDialog>

<style>
  ol {
    display: grid;
    gap: var(--space-2);
    padding-inline-start: 20px;
    overflow-wrap: anywhere;
  }
  li::marker {
    color: var(--text-quiet);
  }
</style>
