<!-- The facts behind one cell of the matrix, and what can be done about them. -->
<script lang="ts">
  import Ban from '@lucide/svelte/icons/ban';
  import Server from '@lucide/svelte/icons/server';
  import Share from '@lucide/svelte/icons/share-2';
  import type { MatrixRow } from '../../proto/gen/syncer/control/v1/service_matrix.ts';
  import { renderText } from '../../proto/status/health.ts';
  import type { SiteState } from '../../proto/status/site-state.ts';
  import type { MessageKey } from '../../proto/text/translate.ts';
  import Failed from '../components/Failed.svelte';
  import Loading from '../components/Loading.svelte';
  import Popover from '../components/Popover.svelte';
  import { access } from '../lib/access.svelte.ts';
  import { canSend } from '../lib/can-send.ts';
  import { getHost } from '../lib/context.ts';
  import { clock, daemonState } from '../lib/daemon-state.svelte.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { formatDelay } from '../lib/format.ts';
  import { registryLabel } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import { cellAt, homeTone, sharingsOf, type Sharing } from './cells.ts';
  import CellSign from './CellSign.svelte';
  import { instancesLink, loadService } from './one-service.ts';

  interface Props {
    service: MatrixRow;
    site: string;
    own: string;
    /** `undefined` for this site. */
    state: SiteState | undefined;
    anchor: HTMLElement;
    onclose: () => void;
    onshare: (sharing: Sharing) => void;
  }
  const { service, site, own, state, anchor, onclose, onshare }: Props = $props();
  const { t } = language;
  const { daemon } = getHost();

  const detail = new Resource(() => loadService(daemon, service.id));
  $effect(() => {
    dependOn(daemonState.pulse);
    void detail.refresh();
  });
  const row = $derived(detail.value ?? service);
  const cell = $derived(cellAt(row, site));
  const isHome = $derived(cell.kind === 'home' || cell.kind === 'kept');
  const title = $derived(t('ui.services.at', { service: service.name, site }));
  const about = $derived(
    state === undefined
      ? [t('ui.services.this-site'), registryLabel(daemonState.state?.registry?.kind ?? '')]
      : [registryLabel(state.peer?.registryKind ?? ''), renderText(state.text, t, clock.daemonMs)],
  );
  const origin = $derived(isHome ? site : cell.sources.length === 1 ? cell.sources[0]?.site : '');
  const delayMs = $derived(
    cell.sources.some((source) => source.site === own && source.kind === 'copies')
      ? state?.outward.delayMs
      : undefined,
  );
</script>

<Popover {anchor} label={title} side="right" align="center" {onclose}>
  <div class="facts">
    <h2>{title}</h2>
    <p class="small quiet">{about.filter((part) => part !== '').join(' · ')}</p>
    <dl class="pairs small">
      {#if isHome}
        <dt>{t('ui.services.registered')}</dt>
        <dd class="row tight">
          <CellSign kind={cell.kind} tone={homeTone(cell)} />
          {t(cell.kind === 'home' ? 'ui.services.registered-up' : 'ui.services.registered-kept', {
            count: cell.instances,
            up: cell.up,
          })}
        </dd>
      {/if}
      {#each cell.sources as { site: from, kind, instances: count, up, rule } (from)}
        <dt>{t('ui.services.from', { site: from })}</dt>
        <dd>
          <span class="row tight">
            <CellSign {kind} />
            {t(`ui.services.source.${kind}` as MessageKey, { count, up })}
          </span>
          {#if rule !== ''}
            <a href={formatRoute({ page: 'rules', query: { rule } })}>
              {t('ui.services.rule', { rule })}
            </a>
          {/if}
        </dd>
      {/each}
      {#if delayMs !== undefined}
        <dt>{t('ui.column.delay')}</dt>
        <dd class="num">{formatDelay(delayMs, language.locale)}</dd>
      {/if}
    </dl>
    {#if detail.error !== undefined}
      <Failed what={title} error={detail.error} inDialog onretry={() => void detail.refresh()} />
    {:else if detail.value === undefined}
      <p class="small quiet"><Loading text={t('ui.loading.services')} brief /></p>
    {:else if detail.value === null || row.homes.length === 0}
      <p class="small second">{t('ui.services.nowhere')}</p>
    {:else if site !== own && cell.sources.some(({ kind }) => kind === 'unknown')}
      <p class="small second">{t('ui.services.unreported', { site })}</p>
    {/if}
  </div>
  <div class="actions">
    <a class="option" href={instancesLink(row, origin ?? '')}>
      <Server size={14} />
      {origin
        ? t('ui.services.show-instances-of', { site: origin })
        : t('ui.services.show-instances')}
    </a>
    {#each access.may('applyRules') ? sharingsOf(row, site, own) : [] as sharing (`${sharing.direction} ${sharing.site}`)}
      {@const { direction, share, leavesNoneAt } = sharing}
      <button
        type="button"
        class="option"
        class:danger={!share}
        disabled={!canSend('applyRules')}
        onclick={() => onshare(sharing)}
      >
        {#if share}<Share size={14} />{:else}<Ban size={14} />{/if}
        <span class="medium">
          {t(`ui.services.do.${direction}-${share ? 'start' : 'stop'}`, { site: sharing.site })}
          <span class="hint small second">
            {leavesNoneAt === ''
              ? t('ui.services.plan-first')
              : t('ui.services.none-left', { site: leavesNoneAt })}
          </span>
        </span>
      </button>
    {/each}
  </div>
</Popover>

<style>
  .facts {
    width: 352px;
    max-width: 90vw;
    padding: var(--space-3) 14px;
  }
  dl.pairs {
    gap: 7px var(--space-3);
    margin-top: var(--space-3);
  }
  dl:not(:has(dt)) {
    display: none;
  }
  dt {
    overflow-wrap: anywhere;
  }
  dl + p {
    margin-top: var(--space-2);
  }
  .actions {
    max-width: min(352px, 90vw);
    padding: 5px;
    border-top: 1px solid var(--line);
  }
  .option {
    align-items: start;
    width: 100%;
    padding: 6px 9px;
    border: 0;
    color: inherit;
    font-weight: 400;
    text-align: start;
    text-decoration: none;
  }
  button:not(:hover, :focus-visible) {
    background: none;
  }
  .option:focus-visible {
    outline: 2px solid var(--accent);
    outline-offset: -2px;
  }
  .option > :global(svg) {
    margin-top: 3px;
  }
  .danger:enabled {
    color: var(--state-bad);
  }
  .hint {
    display: block;
  }
</style>
