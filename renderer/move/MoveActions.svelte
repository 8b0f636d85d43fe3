<!-- What can be done with a move. -->
<script lang="ts">
  import Lock from '@lucide/svelte/icons/lock';
  import type { MoveReport } from '../../proto/gen/syncer/control/v1/move.ts';
  import Button from '../components/Button.svelte';
  import { loadAllRows, type Progress } from '../components/export-list.ts';
  import ExportMenu from '../components/ExportMenu.svelte';
  import type { MenuItem } from '../components/menu.ts';
  import Menu from '../components/Menu.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { router } from '../lib/router.svelte.ts';
  import { moveColumns } from '../../proto/text/move-columns.ts';
  import { sorted } from '../components/table/sorting.ts';
  import type { End } from './heading.ts';
  import { endsOf, sortKeys } from './view.ts';

  interface Props {
    report: MoveReport;
    /** False while the report is an old one. */
    isCurrent: boolean;
    load: (offset: number, limit: number) => Promise<MoveReport>;
    onend: (end: End) => void;
  }
  const { report, isCurrent, load, onend }: Props = $props();
  const { t } = language;
  const { finish: finishesHere, cancel: cancelsHere } = $derived(endsOf(report));
  const isReady = $derived(isCurrent && report.verdict === 'yes');

  const endItem = (end: End): MenuItem => ({
    text: t(`ui.move.${end}.menu`),
    hint: t(`ui.move.${end}.hint`),
    does: `${end}Move`,
    danger: true,
    divided: end === 'cancel',
    onselect: () => onend(end),
  });
  const items = $derived([
    { text: t('ui.move.choose'), onselect: () => router.go('move', { view: 'choose' }) },
    ...(cancelsHere ? [endItem('cancel')] : []),
    ...(finishesHere && !isReady ? [endItem('finish')] : []),
  ]);

  async function allServices(progress: Progress) {
    const rows = await loadAllRows(
      async (offset, limit) => {
        const { services, total } = await load(offset, limit);
        return { rows: services, total };
      },
      ({ id }) => id,
      progress,
    );
    return sorted(rows, sortKeys);
  }
</script>

<ExportMenu
  name="move"
  label={t('ui.move.save')}
  columns={moveColumns(report, t)}
  rows={allServices}
/>
{#if finishesHere}
  <Button
    kind={isReady ? 'main' : 'plain'}
    icon={isReady ? undefined : Lock}
    disabled={!isReady}
    does="finishMove"
    onclick={() => onend('finish')}
  >
    {t('ui.move.finish.open')}
  </Button>
{/if}
<Menu compact label={t('ui.move.more')} {items} />
