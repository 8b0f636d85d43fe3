<!-- Saves a whole list, as it is filtered, as CSV or JSON. -->
<script lang="ts" generics="Row">
  import Download from '@lucide/svelte/icons/download';
  import { describeFailure } from '../lib/failure.ts';
  import { formatShare } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import { toasts } from '../lib/toasts.svelte.ts';
  import {
    exportFile,
    type ExportColumn,
    type ExportFormat,
    type Progress,
  } from './export-list.ts';
  import Menu from './Menu.svelte';

  interface Props {
    /** The beginning of the file name, such as `sites`. */
    name: string;
    /** Of the button. By default it names the formats. */
    label?: string;
    columns: readonly ExportColumn<Row>[];
    /** Returns all rows. For a list that the daemon pages, see `loadAllRows`. */
    rows: (progress: Progress) => readonly Row[] | Promise<readonly Row[]>;
  }
  const { name, label, columns, rows }: Props = $props();
  const { t } = language;
  /** Reading takes most of the time, and writing the rest. */
  const readingShare = 0.8;
  /** How long the browser has to start the download. */
  const keptMs = 60_000;

  /** Undefined while no export is running. */
  let share = $state<number | undefined>();

  async function save(format: ExportFormat): Promise<void> {
    share = 0;
    try {
      const all = await rows((read) => (share = read * readingShare));
      const file = await exportFile(format, columns, all, (written) => {
        share = readingShare + written * (1 - readingShare);
      });
      const link = document.createElement('a');
      link.href = URL.createObjectURL(file);
      // Swedish writes the local date as ISO 8601 does.
      link.download = `${name}-${new Date().toLocaleDateString('sv')}.${format}`;
      link.click();
      setTimeout(() => URL.revokeObjectURL(link.href), keptMs);
    } catch (error) {
      const { text, remedy } = describeFailure(error, t);
      toasts.failed(text, remedy);
    }
    share = undefined;
  }
</script>

<div class="row">
  <span class="small quiet num" role="status">
    {#if share !== undefined}
      {t('ui.export.progress', {
        share: formatShare(Math.floor(share * 20) / 20, language.locale),
      })}
    {/if}
  </span>
  <Menu
    label={label ?? t('ui.export.menu')}
    icon={Download}
    items={(['csv', 'json'] as const).map((format) => ({
      text: t(`ui.export.${format}`),
      disabled: share !== undefined,
      onselect: () => void save(format),
    }))}
  />
</div>

<style>
  span:empty {
    margin-inline-end: calc(-1 * var(--space-2));
  }
</style>
