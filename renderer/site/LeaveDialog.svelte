<!-- A planned stop of this syncer, which the other sites are told about. -->
<script lang="ts">
  import { leave } from '../../proto/actions/leave.ts';
  import { formatDuration } from '../../proto/status/health.ts';
  import ActionDialog from '../actions/ActionDialog.svelte';
  import Choice from '../components/Choice.svelte';
  import { language } from '../lib/language.svelte.ts';

  const { onclose }: { onclose: () => void } = $props();
  const { t } = language;
  const hourMs = 3_600_000;
  /** How long a planned absence lasts in milliseconds; 0 if unknown. */
  let back = $state('0');
  const absences = $derived([
    { value: '0', text: t('ui.clusters.leave-back-unknown') },
    ...[0.5, 2, 8, 24, 72].map((hours) => ({
      value: String(hours * hourMs),
      text: formatDuration(hours * hourMs, t),
    })),
  ]);
</script>

<ActionDialog action={leave(Number(back) || undefined, false)} {onclose}>
  <Choice
    label={t('ui.clusters.leave-back')}
    value={back}
    options={absences}
    onchange={(value: string) => (back = value)}
    shown
  />
</ActionDialog>
