<!-- The result of a self-check, its remedy, and a button to repeat it. -->
<script lang="ts">
  import RotateCw from '@lucide/svelte/icons/rotate-cw';
  import { checkTitle, siteOfCheck } from '../../proto/status/checks.ts';
  import { formatDuration, renderText } from '../../proto/status/health.ts';
  import Button from '../components/Button.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import { clock } from '../lib/daemon-state.svelte.ts';
  import { stateLabel, toneOf } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import { isProblem, settingOf, type Result } from './results.ts';

  interface Props {
    result: Result;
    running: boolean;
    onrun: () => void;
  }
  const { result, running, onrun }: Props = $props();
  const { t } = language;
  /** The duration is only shown for slower checks. */
  const slowMs = 1_000;
  const title = $derived(checkTitle(result.id, t));
  const site = $derived(siteOfCheck(result.id));
  const key = $derived(settingOf(result));
</script>

<li>
  <span class="badge">
    <StateBadge
      tone={toneOf(result.status)}
      word={stateLabel(result.status)}
      chip={isProblem(result)}
      calm
    />
  </span>
  <h3>{title}</h3>
  <div class="words">
    {#if result.text !== undefined}
      <p class:second={!isProblem(result)}>{renderText(result.text, t, clock.daemonMs)}</p>
    {/if}
    {#if result.remedy !== undefined}
      <p class="note second">
        <b>{t('ui.diagnostics.remedy-is')}</b>
        {renderText(result.remedy, t, clock.daemonMs)}
        {#if site !== undefined}
          <a href={formatRoute({ page: 'site', query: { name: site } })}>
            {t('ui.diagnostics.open-site', { site })}
          </a>
        {:else if key !== undefined}
          <a href={formatRoute({ page: 'settings', query: { key } })}>
            {t('ui.diagnostics.open-setting')}
          </a>
        {/if}
      </p>
    {/if}
  </div>
  <div class="row again">
    {#if result.durationMs >= slowMs}
      <span class="small quiet num">{formatDuration(result.durationMs, t)}</span>
    {/if}
    <Button
      kind="quiet"
      size="low"
      icon={RotateCw}
      disabled={running}
      label={t('ui.diagnostics.again', { check: title })}
      onclick={onrun}
    />
  </div>
</li>

<style>
  li {
    display: grid;
    grid-template-columns: 96px 170px minmax(0, 1fr) 72px;
    align-items: start;
    gap: var(--space-1) var(--space-3);
    padding: 9px var(--space-2) 9px var(--space-4);
    border-top: 1px solid var(--line);
  }
  .badge,
  .again {
    display: flex;
    align-items: center;
    height: 20px;
  }
  .again {
    justify-content: end;
    white-space: nowrap;
  }
  h3 {
    font-weight: 500;
  }
  .words {
    display: grid;
    gap: 6px;
  }
  @media (width < 900px) {
    li {
      grid-template-columns: 96px minmax(0, 1fr) 72px;
    }
    .words {
      grid-area: 2 / 2 / auto / -1;
      padding-inline-end: var(--space-2);
    }
  }
</style>
