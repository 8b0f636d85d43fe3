<!-- "Keep" with its durations, and "Remove …". -->
<script lang="ts">
  import { onDestroy } from 'svelte';
  import Button from '../components/Button.svelte';
  import Menu from '../components/Menu.svelte';
  import { language } from '../lib/language.svelte.ts';
  import type { Subject } from '../../proto/actions/held.ts';
  import type { Decisions } from './decision.ts';

  interface Props {
    subject: Subject;
    decisions: Decisions;
    size?: 'low' | 'normal';
  }
  const { subject, decisions, size = 'normal' }: Props = $props();
  const { t } = language;
  const hourMs = 3_600_000;
  const durations = [
    ['named', undefined],
    ['hour', hourMs],
    ['day', 24 * hourMs],
  ] as const;
  let isGone = $state(false);
  onDestroy(() => (isGone = true));

  /** A question about waiting copies must not turn into one about kept copies. */
  function remove(): void {
    const { withKept } = subject;
    decisions.remove(() => (isGone || subject.withKept !== withKept ? undefined : subject));
  }
</script>

<Menu
  {size}
  label={t('ui.held.keep-group')}
  items={durations.map(([id, durationMs]) => ({
    text: t(`ui.held.keep.${id}`),
    does: 'keep',
    onselect: () => decisions.keep(subject, durationMs),
  }))}
/>
{#if subject.count > 0}
  <Button {size} does="approve" onclick={remove}>
    {t('ui.held.remove-group', { count: subject.count })}
  </Button>
{/if}
