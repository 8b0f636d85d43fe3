<!-- The page without a move: the last finished one, what a move is, and the two ways to begin. -->
<script lang="ts">
  import type { ListMovesResponse, MoveSite } from '../../proto/gen/syncer/control/v1/move.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import Choice from '../components/Choice.svelte';
  import { access } from '../lib/access.svelte.ts';
  import { registryLabel } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute, router } from '../lib/router.svelte.ts';

  const { list, onstart }: { list: ListMovesResponse; onstart: () => void } = $props();
  const { t } = language;
  const { sites, moves, finished } = $derived(list);
  const own = $derived(sites.find((site) => site.own));
  const canStart = $derived(!moves.some(({ from, to }) => [from, to].includes(own?.name ?? '')));

  let chosen = $state({ from: '', to: '' });
  const among = (some: readonly MoveSite[], wanted: string): string =>
    (some.find(({ name }) => name === wanted) ?? some[0])?.name ?? '';
  const from = $derived(among(sites, chosen.from));
  const others = $derived(sites.filter(({ name }) => name !== from));
  const to = $derived(among(others, chosen.to));
  const optionOf = ({ name, kind }: MoveSite) => ({
    value: name,
    text: kind === '' ? name : `${name} (${registryLabel(kind)})`,
  });
</script>

{#if finished !== undefined && finished.backup !== '' && moves.length === 0}
  <p class="second">
    {t('ui.move.finished.backup', { site: finished.from?.name ?? '' })}
    <code>{finished.backup}</code>
  </p>
{/if}
{#if moves.length > 0}
  <Card title={t('ui.move.running')} padded>
    {#each moves as move, index (index)}
      {@const query = { from: move.from, to: move.to }}
      <p><a href={formatRoute({ page: 'move', query })}>{t('ui.move.pair', query)}</a></p>
    {/each}
  </Card>
{/if}
{#if finished === undefined}
  <Card>
    <ol>
      {#each ['start', 'apps', 'finish'] as const as stage, index (stage)}
        <li>
          <span class="number small medium" aria-hidden="true">{index + 1}</span>
          <div>
            <h2>{t(`ui.move.stage.${stage}`)}</h2>
            <p class="second">{t(`ui.move.stage.${stage}-about`)}</p>
          </div>
        </li>
      {/each}
    </ol>
  </Card>
{/if}
<div class="ways">
  {#if canStart}
    <Card title={t(finished ? 'ui.move.way.again' : 'ui.move.way.new')} padded>
      <p class="second">{t('ui.move.way.new-about')}</p>
      {#if access.may('startMove')}
        <div class="tools">
          <Button kind={finished ? 'plain' : 'main'} does="startMove" onclick={onstart}>
            {t('ui.move.start.open')}
          </Button>
        </div>
      {:else}
        <p class="quiet">{t('ui.move.read-only')}</p>
      {/if}
    </Card>
  {/if}
  {#if sites.length > 1}
    <Card title={t('ui.move.way.existing')} padded>
      <p class="second">{t('ui.move.way.existing-about')}</p>
      <div class="tools">
        <Choice
          shown
          label={t('ui.move.old-site')}
          value={from}
          options={sites.map(optionOf)}
          onchange={(name: string) => (chosen = { from: name, to })}
        />
        <Choice
          shown
          label={t('ui.move.new-site')}
          value={to}
          options={others.map(optionOf)}
          onchange={(name: string) => (chosen = { from, to: name })}
        />
        <Button onclick={() => router.go('move', { from, to })}>{t('ui.move.compare')}</Button>
      </div>
    </Card>
  {/if}
</div>

<style>
  ol {
    display: grid;
    grid-template-columns: repeat(3, minmax(0, 1fr));
    gap: 1px;
    padding: 0;
    background: var(--line);
  }
  li {
    display: flex;
    gap: 10px;
    padding: var(--space-4);
    background: var(--surface-sunken);
  }
  .number {
    display: grid;
    flex: none;
    place-items: center;
    width: 20px;
    height: 20px;
    border: 1px solid var(--line-strong);
    border-radius: 50%;
  }
  .ways {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-4);
  }
  .tools {
    column-gap: var(--space-4);
  }
  @media (width <= 820px) {
    ol {
      grid-template-columns: minmax(0, 1fr);
    }
  }
</style>
