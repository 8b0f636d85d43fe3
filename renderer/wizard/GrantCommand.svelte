<!-- What each site has to run before a workstation can manage it. -->
<script lang="ts">
  import Copy from '@lucide/svelte/icons/copy';
  import { shellWord } from '../../proto/text/typed-text.ts';
  import Button from '../components/Button.svelte';
  import { copyText } from '../lib/copy-text.ts';
  import { language } from '../lib/language.svelte.ts';

  const { name }: { name: string } = $props();
  const { t } = language;
  const command = $derived(`syncer managers allow ${shellWord(name)} --role admin`);
</script>

<section>
  <h2>{t('ui.wizard.workstation.grant')}</h2>
  <div class="row command">
    <code>{command}</code>
    <Button size="low" icon={Copy} onclick={() => void copyText(command, t)}>
      {t('ui.do.copy')}
    </Button>
  </div>
  <p class="small quiet">{t('ui.wizard.workstation.grant-about')}</p>
</section>

<style>
  section {
    display: grid;
    gap: var(--space-2);
    margin-block: var(--space-2);
  }
  .command {
    justify-content: space-between;
    padding: var(--space-2) var(--space-3);
    border-radius: var(--radius-small);
    background: var(--surface-sunken);
  }
  code {
    overflow-wrap: anywhere;
    user-select: all;
  }
</style>
