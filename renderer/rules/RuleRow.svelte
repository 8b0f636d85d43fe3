<!-- One rule: its position, its sentence, what it matches, and what is wrong with it. -->
<script lang="ts">
  import Grip from '@lucide/svelte/icons/grip-vertical';
  import type { KnownNames, RuleUse } from '../../proto/gen/syncer/control/v1/rules.ts';
  import type { Direction } from '../../proto/rules/rules-text.ts';
  import Menu from '../components/Menu.svelte';
  import type { MenuItem } from '../components/menu.ts';
  import { language } from '../lib/language.svelte.ts';
  import { inverted } from './additions.ts';
  import type { RuleChange } from './changes.ts';
  import { rulesDraft } from './draft.svelte.ts';
  import NoteLine from './NoteLine.svelte';
  import type { Note } from './notes.ts';
  import RuleSentence from './RuleSentence.svelte';
  import { formerValues, isIncomplete } from './sentence.ts';
  import type { TypedRule } from './slots.ts';

  interface Props {
    rule: TypedRule;
    direction: Direction;
    index: number;
    count: number;
    change: RuleChange | undefined;
    /** `undefined` until the daemon has counted. */
    use: RuleUse | undefined;
    notes: readonly Note[];
    names: readonly KnownNames[];
    mayEdit: boolean;
    onmove: (to: number) => void;
    onremove: () => void;
  }
  const {
    rule,
    direction,
    index,
    count,
    change,
    use,
    notes,
    names,
    mayEdit,
    onmove,
    onremove,
  }: Props = $props();
  const { t } = language;
  let sentence = $state<{ ask: (path?: readonly string[]) => Promise<void> }>();
  let handle = $state<HTMLElement>();
  const position = $derived(index + 1);
  const before = $derived(change?.mark === 'changed' ? change.before : undefined);
  const former = $derived(before === undefined ? '' : formerValues(before, rule, direction, t));
  const facts = $derived(
    [
      use === undefined
        ? ''
        : t('ui.rules.matches', { services: use.services, instances: use.instances }),
      use?.upHere === undefined ? '' : t('ui.rules.up-here', { count: use.upHere }),
      former === '' ? '' : t('ui.rules.before', { values: former }),
    ].filter(Boolean),
  );
  const replace = (next: TypedRule): void =>
    rulesDraft.edit({ direction, index, kind: 'replace', rule: next });

  export const ask = (): void => void sentence?.ask();
  export const focus = (): void => handle?.focus();

  const items = $derived<readonly MenuItem[]>([
    { text: t('ui.rules.move-up'), disabled: index === 0, onselect: () => onmove(index - 1) },
    {
      text: t('ui.rules.move-down'),
      disabled: position === count,
      onselect: () => onmove(index + 1),
    },
    {
      text: t('ui.rules.invert', { direction, action: String(rule.action) }),
      divided: true,
      onselect: () => replace(inverted(rule)),
    },
    {
      text: t('ui.rules.give-name'),
      onselect() {
        replace({ name: '', ...rule });
        void sentence?.ask(['name']);
      },
    },
    { text: t('ui.rules.remove-rule'), danger: true, divided: true, onselect: onremove },
  ]);

  function onkeydown(event: KeyboardEvent): void {
    const to = { ArrowUp: index - 1, ArrowDown: index + 1 }[event.key];
    if (to === undefined) return;
    event.preventDefault();
    if (to >= 0 && to < count) onmove(to);
  }
</script>

<div class="rule" class:changed={change?.mark !== undefined}>
  {#if mayEdit}
    <!-- Firefox does not drag buttons. -->
    <span
      class="position quiet num"
      role="button"
      tabindex="0"
      draggable="true"
      bind:this={handle}
      aria-label={t('ui.rules.handle', { position })}
      title={t('ui.rules.handle', { position })}
      {onkeydown}
    >
      <Grip size={14} />{position}
    </span>
  {:else}
    <span class="position quiet num"><span></span>{position}</span>
  {/if}
  <div class="body">
    <RuleSentence
      bind:this={sentence}
      {rule}
      {direction}
      {before}
      {notes}
      {names}
      onchange={mayEdit ? replace : undefined}
    />
    <p class="facts small quiet num">
      <span>{facts.join(' · ')}</span>
      {#if change?.mark !== undefined}
        <span class="tag" data-tone="busy">{t(`ui.rules.mark.${change.mark}`)}</span>
      {/if}
    </p>
    {#if !isIncomplete(rule, direction, t)}
      {#each notes as note, at (at)}<NoteLine {note} {mayEdit} />{/each}
    {/if}
  </div>
  {#if mayEdit}
    <Menu label={t('ui.rules.actions', { position })} {items} compact kind="quiet" size="low" />
  {/if}
</div>

<style>
  .rule {
    display: grid;
    grid-template-columns: minmax(38px, auto) minmax(0, 1fr) auto;
    align-items: start;
    padding: 17px 10px 14px;
  }
  .changed {
    box-shadow: inset 2px 0 var(--accent);
  }
  .position {
    display: grid;
    grid-template-columns: 14px auto;
    align-items: center;
    gap: 2px;
    height: 26px;
    margin-right: 6px;
    border-radius: var(--radius-small);
  }
  [draggable] {
    cursor: grab;
  }
  .body {
    display: flex;
    flex-direction: column;
    gap: 6px;
  }
  .facts {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 6px;
    min-height: 18px;
  }
</style>
