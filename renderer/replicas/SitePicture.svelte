<!-- The three machines of a site above their registry. A solid line writes, a dashed one only reads. -->
<script lang="ts">
  import Server from '@lucide/svelte/icons/server';
  import KindMark from '../components/KindMark.svelte';
  import Name from '../components/Name.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { roleTones, type SyncerRow } from './view.ts';

  const { site, rows }: { site: string; rows: readonly SyncerRow[] } = $props();
  const { t } = language;
  const registry = $derived(daemonState.state?.registry);

  function lineOf({ role }: SyncerRow): string | undefined {
    if (role === 'alone' || role === 'leads') return 'writes';
    return role === 'waits' || role === 'ready' || role === 'runs' ? 'reads' : undefined;
  }
</script>

<section aria-label={t('ui.replicas.picture', { site })}>
  <ul>
    {#each rows as row, at (row.node || at)}
      {@const { node, role, address, isSelf } = row}
      <li>
        <div class="box" class:own={isSelf} class:empty={node === ''} data-tone={roleTones[role]}>
          <div class="row">
            <span class="icon"><Server size={16} /></span>
            <div class="names">
              <b class="truncate" title={node}>
                <Name text={node || t('ui.replicas.seat', { number: at + 1 })} />
              </b>
              <span class="small quiet truncate">
                {isSelf ? t('ui.replicas.this') : address || '–'}
              </span>
            </div>
          </div>
          <div class="state">
            <StateBadge tone={roleTones[role]} word={t(`ui.replicas.role.${role}`)} />
          </div>
        </div>
        <span class={['line', lineOf(row)]}></span>
      </li>
    {/each}
  </ul>
  <div class="registry row">
    <KindMark kind={registry?.kind ?? ''} own size={24} />
    <b class="truncate">{site}</b>
    <span class="quiet truncate">{registry?.address ?? ''}</span>
  </div>
</section>

<style>
  section {
    display: grid;
    grid-template-columns: minmax(0, 740px);
    justify-content: center;
    padding: var(--space-4);
    border: 1px solid var(--line);
    border-radius: var(--radius-large);
    background: var(--surface-sunken);
  }
  ul {
    display: grid;
    grid-auto-columns: minmax(0, 1fr);
    grid-auto-flow: column;
    gap: var(--space-4);
    padding: 0;
    list-style: none;
  }
  li {
    display: flex;
    flex-direction: column;
  }
  .box,
  .registry {
    border: 1px solid var(--line-box);
    border-radius: var(--radius-large);
    background: var(--surface-raised);
    box-shadow: var(--shadow-box);
  }
  .box > .row {
    padding: 10px var(--space-3);
  }
  .own {
    border-color: var(--accent);
  }
  .box[data-tone='silent'] {
    border-color: var(--tone-line);
    background: var(--tone-soft);
  }
  .empty {
    border: 1px dashed var(--line-strong);
    background: none;
    box-shadow: none;
    color: var(--text-second);
  }
  .icon {
    display: grid;
    flex: none;
    place-items: center;
    width: 32px;
    height: 32px;
    border-radius: var(--radius-small);
    background: var(--surface-tint);
    color: var(--text-second);
  }
  .own .icon {
    background: var(--accent-soft);
    color: var(--accent);
  }
  .names {
    display: flex;
    flex-direction: column;
    min-width: 0;
  }
  .state {
    padding: 6px var(--space-3);
    overflow: hidden;
    border-top: 1px solid var(--line);
  }
  .line {
    flex: 1;
    align-self: center;
    min-height: 20px;
  }
  .writes {
    border-inline-start: 2px solid var(--line-strong);
  }
  .reads {
    border-inline-start: 2px dashed var(--line-strong);
  }
  .registry {
    justify-content: center;
    padding: 6px var(--space-3);
  }
</style>
