<script lang="ts">
  import type { DesktopClient } from '../../proto/ipc/contract.ts';
  import { language } from '../lib/language.svelte.ts';
  import { noteFailure } from '../lib/order.ts';
  import { Resource } from '../lib/resource.svelte.ts';

  const { desktop }: { desktop: DesktopClient } = $props();
  const { t } = language;
  const known = new Resource(() => desktop.settings({}));
  void known.refresh();

  async function change(box: HTMLInputElement): Promise<void> {
    try {
      await desktop.changeSettings({ changes: { startAtLogin: box.checked } });
    } catch (error) {
      box.checked = !box.checked;
      noteFailure(error, t);
    }
  }
</script>

{#if known.value !== undefined}
  <label class="row">
    <input
      type="checkbox"
      checked={known.value.settings.startAtLogin || known.value.proposesLogin}
      disabled={known.value.locked.startAtLogin !== undefined}
      onchange={({ currentTarget }) => void change(currentTarget)}
    />
    {t('ui.wizard.at-login')}
  </label>
{/if}
