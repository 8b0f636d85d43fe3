<!-- Where a service runs, where its copies are, and the name that consumers ask for there. -->
<script lang="ts">
  import type { SiteNames } from '../../proto/gen/syncer/control/v1/service.ts';
  import type { MatrixRow } from '../../proto/gen/syncer/control/v1/service_matrix.ts';
  import { renderText } from '../../proto/status/health.ts';
  import { compareNames } from '../../proto/text/compare-names.ts';
  import type { MessageKey } from '../../proto/text/translate.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import KindMark from '../components/KindMark.svelte';
  import Menu from '../components/Menu.svelte';
  import Sign from '../components/Sign.svelte';
  import { clock, daemonState } from '../lib/daemon-state.svelte.ts';
  import { formatTime } from '../lib/format.ts';
  import { registryLabel } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute, router } from '../lib/router.svelte.ts';
  import { status } from '../lib/status.svelte.ts';
  import SharingDialog from '../rules/SharingDialog.svelte';
  import Cell from '../services/Cell.svelte';
  import { cellAt, cellText, sharingsOf, sourceGroups, type Sharing } from '../services/cells.ts';
  import CellSign from '../services/CellSign.svelte';

  const { row, names }: { row: MatrixRow; names: readonly SiteNames[] } = $props();
  const { t } = language;
  const firstRows = 8;
  const columns = ['site', 'runs', 'copies', 'name'] as const;
  let isWhole = $state(false);
  let sharing = $state.raw<Sharing>();

  const current = $derived(daemonState.state);
  const own = $derived(current?.identity?.cluster ?? '');
  const marked = $derived(router.get('site'));
  const formerAt = (site: string) => row.former?.homes.find((home) => home.site === site);
  const rankOf = (site: string): number =>
    site === own ? 0 : row.homes.includes(site) || formerAt(site) !== undefined ? 1 : 2;
  const sites = $derived(
    Object.keys(row.cells).sort((a, b) => rankOf(a) - rankOf(b) || compareNames(a, b)),
  );
  const shown = $derived(
    sites.filter((site, index) => isWhole || index < firstRows || site === marked),
  );
  const list = (items: readonly string[]): string => items.join(t('ui.app.list-separator'));

  const itemsOf = (site: string) =>
    sharingsOf(row, site, own).map((change) => ({
      text: t(`ui.services.do.${change.direction}-${change.share ? 'start' : 'stop'}`, {
        site: change.site,
      }),
      hint:
        change.leavesNoneAt === ''
          ? t('ui.services.plan-first')
          : t('ui.services.none-left', { site: change.leavesNoneAt }),
      danger: !change.share,
      does: 'applyRules' as const,
      onselect: () => (sharing = change),
    }));
</script>

{#snippet dash(word: string)}
  <span class="quiet" aria-hidden="true" title={word}>–</span><span class="spoken">{word}</span>
{/snippet}
{#snippet more()}
  <Button kind="quiet" size="low" onclick={() => (isWhole = true)}>
    {t('impact.more', { count: sites.length - shown.length })}
  </Button>
{/snippet}

<Card footer={shown.length < sites.length ? more : undefined}>
  <div class="scroll-x">
    <table aria-label={t('ui.service.column.site')}>
      <thead>
        <tr>
          {#each columns as column (column)}
            {@const title = t(`ui.service.column.${column}`)}
            <th scope="col">
              {#if column === 'site'}<h2>{title}</h2>{:else}{title}{/if}
            </th>
          {/each}
          <td></td>
        </tr>
      </thead>
      <tbody>
        {#each shown as site (site)}
          {@const cell = cellAt(row, site)}
          {@const former = formerAt(site)}
          {@const groups = sourceGroups(cell)}
          {@const peer = status.sites.find(({ name }) => name === site)}
          {@const registry =
            (site === own ? current?.registry?.kind : peer?.peer?.registryKind) ?? ''}
          {@const there = names.find((each) => each.site === site)?.names}
          <tr aria-current={site === marked || undefined}>
            <th scope="row">
              <div class="row site">
                <KindMark kind={registry} own={site === own} size={28} />
                <div>
                  <a href={formatRoute({ page: 'site', query: { name: site } })}>{site}</a>
                  {#if peer !== undefined && peer.tone !== 'good'}
                    <p class="row tight small toned" data-tone={peer.tone}>
                      <Sign tone={peer.tone} size={12} />{renderText(peer.word, t, 0)}
                    </p>
                  {:else}
                    <p class="small quiet">
                      {site === own ? t('ui.services.this-site') : registryLabel(registry)}
                    </p>
                  {/if}
                </div>
              </div>
            </th>
            <td>
              {#if row.homes.includes(site)}
                <a
                  class="home"
                  href={formatRoute({ page: 'instances', query: { of: row.id, cluster: site } })}
                  title={t('ui.services.show-instances-of', { site })}
                >
                  <Cell {cell} />
                </a>
              {:else if former !== undefined}
                {@const time = formatTime(former.untilMs, clock.todayMs, language.locale)}
                <span class="second">
                  {t('ui.service.had-there', { count: former.instances, time })}
                </span>
              {:else}
                {@render dash(t('ui.service.no-home'))}
              {/if}
            </td>
            <td class="words">
              {#each groups as { kind, count, up, sites: from } (kind)}
                <div class="row tight" class:second={count === 0}>
                  <CellSign kind={cell.kind === 'held' ? 'held' : kind} />
                  <span>
                    {cell.kind === 'held'
                      ? cellText(cell, t)
                      : t(`ui.services.source.${kind}` as MessageKey, { count, up })}
                    {#if count > 0 || groups.length > 1}
                      <span class="from small quiet" title={list(from)}>
                        {t('ui.service.from', { count: from.length, sites: list(from) })}
                      </span>
                    {/if}
                  </span>
                </div>
              {:else}
                {#if cell.kind === 'unknown'}
                  <span class="quiet">{t('ui.services.cell.unknown')}</span>
                {:else}
                  {@render dash(t('ui.services.cell.none'))}
                {/if}
              {/each}
            </td>
            <td class="words">
              {#if there !== undefined}
                <code>{list(there)}</code>
              {:else if cell.instances > 0 || cell.kind === 'unknown'}
                <span class="quiet">{t('ui.services.cell.unknown')}</span>
              {:else}
                {@render dash(t('ui.services.cell.none'))}
              {/if}
            </td>
            <td>
              <div class="menu">
                <Menu
                  compact
                  kind="quiet"
                  size="low"
                  label={t('ui.service.sharing', { site })}
                  items={itemsOf(site)}
                />
              </div>
            </td>
          </tr>
        {/each}
      </tbody>
    </table>
  </div>
</Card>

{#if sharing !== undefined}
  {@const { direction, site, share } = sharing}
  <SharingDialog
    sharing={{ direction, site, share, name: row.name, app: row.app, environment: row.environment }}
    onclose={() => (sharing = undefined)}
  />
{/if}

<style>
  thead th {
    height: 40px;
  }
  h2,
  a {
    color: var(--text);
  }
  tr[aria-current] {
    background: var(--surface-sunken);
  }
  tr[aria-current] th {
    box-shadow: inset 2px 0 var(--accent);
  }
  .site {
    gap: 10px;
    min-width: 130px;
    padding-block: 2px;
  }
  .from {
    display: inline-block;
  }
  .home {
    display: flex;
    width: max-content;
  }
  .home > :global(.cell) {
    padding-inline-end: var(--space-2);
  }
  .words :global(svg) {
    flex: none;
    color: var(--text-quiet);
  }
  .menu {
    display: flex;
    justify-content: end;
    text-align: start;
    white-space: normal;
  }
</style>
