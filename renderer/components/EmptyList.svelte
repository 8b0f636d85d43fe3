<!-- Why a list of services or instances has no rows. -->
<script lang="ts">
  import { isRegistryRead, unreadText } from '../lib/counted-here.ts';
  import { language } from '../lib/language.svelte.ts';
  import { whyBox } from '../why/why-box.svelte.ts';
  import Button from './Button.svelte';

  interface Props {
    list: 'services' | 'instances';
    isFiltered: boolean;
    /** What was typed into the filter. */
    text: string;
  }
  const { list, isFiltered, text }: Props = $props();
  const { t } = language;
</script>

<p class="second">
  {isRegistryRead() ? t(isFiltered ? 'ui.empty.filtered' : `ui.empty.${list}`) : unreadText()}
</p>
{#if text !== ''}
  <Button onclick={() => whyBox.open(text)}>{t('ui.instances.why-not', { text })}</Button>
{/if}
