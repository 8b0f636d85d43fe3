<!-- Opens an entry of the activity log to its change. That part needs the words of rules and settings, so it is loaded late. -->
<script lang="ts">
  import type { RecordedChange } from '../../proto/gen/syncer/control/v1/changes.ts';
  import { describeFailure } from '../lib/failure.ts';
  import { language } from '../lib/language.svelte.ts';
  import { loadPart } from '../lib/load-part.ts';

  const { change, node }: { change: RecordedChange; node: string | undefined } = $props();
  const { t } = language;
  let isOpen = $state(false);
</script>

<details bind:open={isOpen}>
  <summary>{t('ui.change.show')}</summary>
  {#if isOpen}
    {#await loadPart(import('../activity/ChangeDetail.svelte')) then { default: ChangeDetail }}
      <ChangeDetail {change} {node} />
    {:catch error}
      <p role="alert">{describeFailure(error, t).text}</p>
    {/await}
  {/if}
</details>

<style>
  details {
    flex-basis: 100%;
    min-width: 0;
  }
  summary {
    width: fit-content;
    padding-block: 2px;
    color: var(--accent);
    cursor: pointer;
  }
</style>
