<!-- What applying would change, in the words of the fields; what that removes, and what takes a restart. -->
<script lang="ts">
  import ArrowRight from '@lucide/svelte/icons/arrow-right';
  import type { ConfigEntry } from '../../proto/gen/syncer/control/v1/control.ts';
  import Counts from '../components/Counts.svelte';
  import Dialog from '../components/Dialog.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import AddressChecks from './AddressChecks.svelte';
  import { draftsOf } from './drafts.svelte.ts';
  import { labelOf, placeOf } from './layout.ts';
  import { lossRows } from './losses.ts';
  import { valueWords } from './value-words.ts';

  interface Props {
    entries: readonly ConfigEntry[];
    busy: boolean;
    onconfirm: () => void;
    oncancel: () => void;
  }
  const { entries, busy, onconfirm, oncancel }: Props = $props();
  const { t } = language;
  const { daemon } = getHost();
  const drafts = draftsOf(daemon);
  const { trialSeconds: seconds } = drafts;
  // Only now, because an address that is half typed may be that of another server.
  const plan = new Resource(() =>
    daemon.validateConfig({ changes: [...drafts.changes], withChecks: true }),
  );
  if (seconds !== undefined) void plan.refresh();
  const checks = $derived(plan.value && (plan.value.trial?.checks ?? []));
  const isChecking = $derived(
    seconds !== undefined && checks === undefined && plan.error === undefined,
  );
  const isRisky = $derived(
    plan.error !== undefined || checks?.some(({ result }) => result === 'failed') === true,
  );

  const word = $derived(daemonState.state?.identity?.cluster ?? '');
  const going = $derived(drafts.losses.reduce((sum, { count }) => sum + count, 0));
  const rows = $derived(
    drafts.changes.flatMap(({ key, valueJson }) => {
      const entry = entries.find((one) => one.key === key);
      if (entry === undefined) return [];
      const afterJson = valueJson ?? entry.field?.defaultJson;
      const before = valueWords(entry, entry.valueJson, t);
      const after =
        afterJson === undefined ? t('ui.settings.to-default') : valueWords(entry, afterJson, t);
      return [{ key, before, after, live: entry.live }];
    }),
  );
</script>

<Dialog
  title={t('ui.settings.apply-title', { count: rows.length })}
  verb={t(isRisky ? 'ui.settings.apply-anyway' : 'ui.settings.apply')}
  danger={going > 0 || isRisky}
  typed={going > 0 ? word : ''}
  typedLabel={t('ui.rules.plan.confirm', { count: going, word })}
  blocked={isChecking}
  {busy}
  {onconfirm}
  {oncancel}
>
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
  {#if seconds !== undefined}
    <AddressChecks {checks} error={plan.error} />
  {/if}
  {#if going > 0}
    <h3>{t('ui.settings.loses-title')}</h3>
    <Counts rows={lossRows(drafts.losses, t)} />
  {:else if rows.some(({ key }) => key.startsWith('rules.'))}
    <p>{t('ui.settings.loses-none')}</p>
  {/if}
  <p class="second">
    {t(drafts.restartKeys.length === 0 ? 'ui.settings.all-live' : 'ui.settings.restart-after')}
    {seconds === undefined ? t('ui.settings.apply-about') : t('remote.trial', { seconds })}
  </p>
</Dialog>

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
