<!-- What applying would change, in the words of the fields; what that removes, and what takes a restart. -->
<script lang="ts">
  import ArrowRight from '@lucide/svelte/icons/arrow-right';
  import type { ConfigState } from '../../proto/gen/syncer/control/v1/control.ts';
  import type { SettingsPlan } from '../../proto/actions/settings-plan.ts';
  import { changeSettings, type SettingsResult } from '../../proto/actions/settings.ts';
  import ActionDialog from '../actions/ActionDialog.svelte';
  import Counts from '../components/Counts.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { draftsOf } from './drafts.svelte.ts';
  import { fieldsOf, labelOf, placeOf } from './layout.ts';
  import { lossRows } from './losses.ts';
  import { valueWords } from './value-words.ts';

  interface Props {
    /** It opens in place of a change that was made on other settings. */
    isOutdated: boolean;
    ondone: (result: SettingsResult) => void;
    onclose: () => void;
  }
  const { isOutdated, ondone, onclose }: Props = $props();
  const { t } = language;
  const drafts = draftsOf(getHost().daemon);
  // Addresses are only tried now, because one that is half typed may be that of another server.
  const action = changeSettings({
    changes: [...drafts.changes],
    withChecks: true,
  });

  /** The old values are those of the plan, because somebody else may have changed what the page shows. */
  function rowsOf(config: ConfigState) {
    const entries = fieldsOf(config, [...drafts.all.keys()]);
    return drafts.changes.flatMap(({ key, valueJson }) => {
      const entry = entries.find((one) => one.key === key);
      if (entry === undefined) return [];
      const afterJson = valueJson ?? entry.field?.defaultJson;
      const before = valueWords(entry, entry.valueJson, t);
      const after =
        afterJson === undefined ? t('ui.settings.to-default') : valueWords(entry, afterJson, t);
      return [{ key, before, after, live: entry.live }];
    });
  }
</script>

<ActionDialog {action} {ondone} {onclose}>
  {#if isOutdated}<p class="note" data-tone="warn" role="alert">{t('action.outdated')}</p>{/if}
  {#snippet details({ losses, machines: [{ config, verdict }] }: SettingsPlan)}
    {@const rows = rowsOf(config)}
    <dl>
      {#each rows as { key, before, after, live } (key)}
        <div>
          <dt class="row">
            <b>{labelOf(key, t)}</b>
            <span class="small quiet">{t(`ui.section.${placeOf(key).section}`)}</span>
            {#if !live}<span class="tag end">{t('ui.settings.needs-a-restart')}</span>{/if}
          </dt>
          <dd>
            <span class="spoken">{t('ui.settings.before')}</span>
            <span class="value quiet">{before}</span>
            <ArrowRight size={14} />
            <span class="spoken">{t('ui.settings.after')}</span>
            <span class="value medium">{after}</span>
          </dd>
        </div>
      {/each}
    </dl>
    {#if losses.length > 0}
      <h3>{t('ui.settings.loses-title')}</h3>
      <Counts rows={lossRows(losses, t)} />
    {:else if rows.some(({ key }) => key.startsWith('rules.'))}
      <p>{t('ui.settings.loses-none')}</p>
    {/if}
    <p class="second">
      {t(rows.every(({ live }) => live) ? 'ui.settings.all-live' : 'ui.settings.restart-after')}
      {verdict.trial === undefined ? t('ui.settings.apply-about') : ''}
    </p>
  {/snippet}
</ActionDialog>

<style>
  dl {
    border: 1px solid var(--line);
    border-radius: var(--radius-large);
  }
  dl > div {
    padding: 10px var(--space-3);
  }
  dl > div + div {
    border-top: 1px solid var(--line);
  }
  dd {
    position: relative;
    display: flex;
    align-items: center;
    gap: var(--space-2);
    margin-top: 2px;
  }
  .value {
    overflow-wrap: anywhere;
    white-space: pre-wrap;
  }
</style>
