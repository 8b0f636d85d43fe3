<!-- Shows the contents of a support bundle before it is saved. -->
<script lang="ts">
  import type { BundleFile, BundlePreview } from '../../proto/ipc/contract.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import Dialog from '../components/Dialog.svelte';
  import { getHost } from '../lib/context.ts';
  import { formatBytes } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import { loadPart } from '../lib/load-part.ts';
  import { carryOut } from '../lib/order.ts';
  import { router } from '../lib/router.svelte.ts';
  import { shownMachine } from '../lib/host.ts';
  import { target } from '../lib/target.ts';

  const { daemon, shell } = getHost();
  const { t } = language;
  let preview = $state.raw<BundlePreview | undefined>();
  let busy = $state(false);
  $effect(() => {
    if (router.takes('bundle')) void look();
  });

  async function look(): Promise<void> {
    busy = true;
    await carryOut(
      (shell?.previewBundle({ at: shownMachine() }) ?? collect()).then(
        (found) => (preview = found),
      ),
      t,
      () => t('ui.bundle.collected'),
    );
    busy = false;
  }

  /** In a browser, the daemon's web server collects the files. */
  function collect(): Promise<BundlePreview> {
    const files: BundleFile[] = [];
    return new Promise((resolve, reject) => {
      daemon.bundle(
        {},
        (file) => files.push(file),
        (failure) => (failure === undefined ? resolve({ files }) : reject(failure)),
      );
    });
  }

  async function download(files: readonly BundleFile[]): Promise<{ readonly path: string }> {
    const { bundleFileName, zipBundle } = await loadPart(
      import('../../proto/support-bundle/zip.ts'),
    );
    const link = document.createElement('a');
    link.download = bundleFileName(Date.now(), target?.site);
    link.href = URL.createObjectURL(new Blob([zipBundle(files)], { type: 'application/zip' }));
    link.click();
    URL.revokeObjectURL(link.href);
    return { path: link.download };
  }

  async function save(files: readonly BundleFile[]): Promise<void> {
    preview = undefined;
    const saving = shell?.saveBundle({ at: shownMachine() }) ?? download(files);
    await carryOut(saving, t, ({ path }) => t('ui.bundle.saved', { path }));
  }
</script>

<Card title={t('ui.bundle.title')} padded>
  <div class="row">
    <p class="second">{t('ui.bundle.about')}</p>
    <div class="end">
      <Button disabled={busy} onclick={() => void look()}>{t('ui.bundle.look')}</Button>
    </div>
  </div>
</Card>

{#if preview !== undefined}
  <Dialog
    title={t('ui.bundle.title')}
    verb={t('ui.bundle.save')}
    onconfirm={() => void save(preview?.files ?? [])}
    oncancel={() => (preview = undefined)}
  >
    <p>{t('ui.bundle.preview')}</p>
    {#each preview.files as { name, bytes, text } (name)}
      <details>
        <summary>
          <code>{name}</code>
          <span class="quiet">{formatBytes(bytes, language.locale)}</span>
        </summary>
        <pre class="mono">{text}</pre>
      </details>
    {/each}
  </Dialog>
{/if}

<style>
  .row {
    gap: var(--space-6);
  }
  pre {
    max-height: 220px;
    overflow: auto;
    margin: var(--space-1) 0;
    padding: var(--space-2);
    background: var(--surface-sunken);
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
</style>
