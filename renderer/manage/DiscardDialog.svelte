<!-- Asks before a switch to another site drops the drafts of this one. -->
<script lang="ts">
  import Dialog from '../components/Dialog.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { router } from '../lib/router.svelte.ts';
  import { unsaved } from '../lib/unsaved.svelte.ts';
  import { shownSite } from './names.ts';

  const { address }: { address: string } = $props();
  const { t } = language;

  function discard(): void {
    Object.assign(unsaved, { rules: false, settings: false });
    router.visit(address);
  }
</script>

<Dialog
  title={t('ui.manage.discard-title', { site: shownSite() })}
  verb={t('ui.manage.discard')}
  danger
  onconfirm={discard}
  oncancel={() => (router.blocked = undefined)}
>
  <p>{t('ui.manage.discard-about')}</p>
</Dialog>
