<!-- Says why a managed site cannot be shown, and how old the page is. -->
<script lang="ts">
  import type { Target } from '../../proto/control/transport.ts';
  import type { RemoteError } from '../../proto/ipc/verbs.ts';
  import Button from '../components/Button.svelte';
  import Notice from '../components/Notice.svelte';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { isOfConnection } from '../lib/failure.ts';
  import { formatTime } from '../lib/format.ts';
  import { stateLabel } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import { managedSites } from '../lib/managed-sites.svelte.ts';
  import { fleet } from '../lib/status.svelte.ts';
  import { switchTo } from './choices.ts';
  import { describeSilence } from './silence.ts';

  const { at, error }: { at: Target; error: RemoteError | undefined } = $props();
  const { t } = language;
  const { text, remedy } = $derived(describeSilence(error, at, t));
  const site = $derived(managedSites.get(at.site));
  const timeOf = (ms: number) => ({ time: formatTime(ms, Date.now(), language.locale) });
  const age = $derived.by(() => {
    if (daemonState.state !== undefined)
      return t('ui.manage.last-state', timeOf(daemonState.heardMs));
    const seen = fleet.get(at.site)?.seen;
    return typeof seen === 'number' ? t('ui.manage.last-seen', timeOf(seen)) : '';
  });
</script>

<Notice
  tone={error === undefined || isOfConnection(error) ? 'unknown' : 'bad'}
  word={stateLabel('unknown')}
  text="{text} {age}"
  {remedy}
>
  {#snippet actions()}
    {#if at.node !== undefined && site?.connected === true}
      <Button onclick={() => switchTo({ site: at.site })}>{t('ui.manage.any-machine')}</Button>
    {:else}
      <Button href="#/overview">{t('ui.manage.back')}</Button>
    {/if}
  {/snippet}
</Notice>
