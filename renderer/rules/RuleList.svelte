<!-- The rules of one direction, in the order in which they are tried. -->
<script lang="ts">
  import Plus from '@lucide/svelte/icons/plus';
  import { tick } from 'svelte';
  import type { KnownNames, RuleUses } from '../../proto/gen/syncer/control/v1/rules.ts';
  import type { Direction } from '../../proto/rules/rules-text.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import Menu from '../components/Menu.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { router } from '../lib/router.svelte.ts';
  import { newRules } from './additions.ts';
  import { listChanges } from './changes.ts';
  import { rulesDraft } from './draft.svelte.ts';
  import type { Note } from './notes.ts';
  import RuleRow from './RuleRow.svelte';
  import { plainText, buildSentence } from './sentence.ts';
  import type { TypedRule } from './slots.ts';

  interface Props {
    direction: Direction;
    uses: RuleUses | undefined;
    notes: readonly Note[];
    names: readonly KnownNames[];
    mayEdit: boolean;
  }
  const { direction, uses, notes, names, mayEdit }: Props = $props();
  const { t } = language;
  /** There may be 10,000 rules. */
  const pageSize = 50;

  const rules = $derived(rulesDraft.rules?.[direction] ?? []);
  const changes = $derived(listChanges(rulesDraft.baseRules?.[direction] ?? [], rules));
  /** The rule that a link points to. */
  const linked = $derived(
    rules.findIndex(({ name }, index) =>
      [name, `rules.${direction}[${index}]`].includes(router.get('rule') || null),
    ),
  );
  let limit = $state(pageSize);
  const shown = $derived(rules.slice(0, Math.max(limit, linked + 1)));
  const rows: ({ ask: () => void; focus: () => void } | null | undefined)[] = $state([]);
  let root = $state<HTMLElement>();
  let drag = $state<{ from: number; over: number }>();
  let announced = $state('');

  $effect(() => {
    if (linked >= 0) root?.querySelector('.linked')?.scrollIntoView({ block: 'nearest' });
  });

  async function insert(index: number, rule: TypedRule): Promise<void> {
    rulesDraft.edit({ direction, index, kind: 'insert', rule });
    await tick();
    rows[index]?.ask();
  }

  /** Waits for a menu, which returns the focus to its own button when it closes. */
  function focusRow(index: number): void {
    setTimeout(() => (rows[index] ?? root?.querySelector('button'))?.focus());
  }

  function move(index: number, to: number): void {
    rulesDraft.edit({ direction, index, kind: 'move', to });
    limit = Math.max(limit, to + 1);
    announced = t('ui.rules.moved-to', { position: to + 1, count: rules.length });
    focusRow(to);
  }

  function remove(index: number): void {
    rulesDraft.edit({ direction, index, kind: 'remove' });
    focusRow(Math.min(index, rules.length - 1));
  }
</script>

<div bind:this={root}>
  <Card title={t(`ui.rules.${direction}.title`)} hint={direction} divided>
    {#snippet actions()}
      {#if mayEdit}
        <!-- A new rule comes first, because an earlier rule could keep it from matching. -->
        <Menu
          label={t('ui.rules.add.rule')}
          icon={Plus}
          kind="quiet"
          size="low"
          items={newRules[direction].map(({ key, rule }) => ({
            text: t(key),
            onselect: () => void insert(0, rule),
          }))}
        />
      {/if}
    {/snippet}
    <ol>
      {#each shown as rule, index (index)}
        <li
          class:linked={index === linked}
          class:above={drag?.over === index && index < drag.from}
          class:below={drag?.over === index && index > drag.from}
          ondragstart={({ dataTransfer, currentTarget }) => {
            dataTransfer?.setData('text/plain', plainText(buildSentence(rule, direction, t)));
            dataTransfer?.setDragImage(currentTarget, 20, 30);
            drag = { from: index, over: index };
          }}
          ondragover={(event) => {
            if (drag === undefined) return;
            event.preventDefault();
            drag.over = index;
          }}
          ondrop={(event) => {
            event.preventDefault();
            if (drag !== undefined && drag.from !== index) move(drag.from, index);
          }}
          ondragend={() => (drag = undefined)}
        >
          <RuleRow
            bind:this={rows[index]}
            {rule}
            {direction}
            {index}
            {names}
            {mayEdit}
            count={rules.length}
            change={changes.rules[index]}
            use={uses?.rules[index]}
            notes={notes.filter(
              ({ rule: at }) => at?.direction === direction && at.index === index,
            )}
            onmove={(to: number) => move(index, to)}
            onremove={() => remove(index)}
          />
        </li>
      {/each}
    </ol>
    {#if shown.length < rules.length}
      <div class="line row">
        <Button size="low" onclick={() => (limit = shown.length + pageSize)}>
          {t('ui.rules.show-more', { count: rules.length - shown.length })}
        </Button>
      </div>
    {/if}
    {#each changes.removed.slice(0, limit) as { rule, index } (index)}
      <div class="line removed row">
        <del class="quiet">{plainText(buildSentence(rule, direction, t))}</del>
        <span class="tag" data-tone="busy">{t('ui.rules.mark.removed')}</span>
        <span class="end">
          <Button
            kind="quiet"
            size="low"
            onclick={() => void insert(Math.min(index, rules.length), rule)}
          >
            {t('ui.rules.restore')}
          </Button>
        </span>
      </div>
    {/each}
    <div class="line rest row quiet">
      {t(`ui.rules.${direction}.rest`, { count: rules.length })}
      {#if uses?.rest !== undefined}
        <span class="small num end">{t('ui.rules.services', { count: uses.rest.services })}</span>
      {/if}
    </div>
  </Card>
  <p class="spoken" role="status">{announced}</p>
</div>

<style>
  div:has(> .spoken) {
    position: relative;
  }
  ol {
    padding: 0;
    list-style: none;
  }
  li,
  .line:not(.rest) {
    border-bottom: 1px solid var(--line);
  }
  .linked {
    background: var(--surface-hover);
  }
  .above {
    box-shadow: inset 0 2px var(--accent);
  }
  .below {
    box-shadow: inset 0 -2px var(--accent);
  }
  .line {
    min-height: var(--row);
    padding: var(--space-1) var(--space-4) var(--space-1) 48px;
  }
  .line .end {
    flex: none;
  }
  .removed {
    box-shadow: inset 2px 0 var(--accent);
    overflow-wrap: anywhere;
  }
  .rest {
    background: var(--surface-sunken);
  }
</style>
