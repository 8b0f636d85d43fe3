<!-- A rule as a sentence whose values can be changed. -->
<script lang="ts">
  import Plus from '@lucide/svelte/icons/plus';
  import { tick } from 'svelte';
  import type { KnownNames } from '../../proto/gen/syncer/control/v1/rules.ts';
  import { directions, type Direction } from '../../proto/rules/rules-text.ts';
  import Menu from '../components/Menu.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { additionsTo } from './additions.ts';
  import type { Note } from './notes.ts';
  import { choices, choiceWords, buildSentence, slotsOf, type Slot } from './sentence.ts';
  import SlotChip from './SlotChip.svelte';
  import { typedText, without, withText, type Path, type TypedRule } from './slots.ts';

  interface Props {
    rule: TypedRule;
    direction: Direction;
    /** The rule as it is in force, if it was changed. */
    before?: TypedRule | undefined;
    notes?: readonly Note[];
    names?: readonly KnownNames[];
    /** Without it, the rule is only shown. */
    onchange?: ((rule: TypedRule) => void) | undefined;
  }
  const { rule, direction, before, notes = [], names = [], onchange }: Props = $props();
  const { t } = language;
  let element = $state<HTMLElement>();
  /** The path of the value that is being chosen. */
  let opened = $state<string>();
  const keyOf = (path: Path): string => path.join('.');
  const parts = $derived(buildSentence(rule, direction, t));
  const oldSlots = $derived(before && slotsOf(buildSentence(before, direction, t)));

  /** Asks for a value, by default for the first missing one. Without any, the focus goes to `fallback`. */
  export async function ask(path?: Path, fallback: Path = []): Promise<void> {
    opened = undefined;
    await tick();
    // A menu or popover that closes moves the focus first.
    await new Promise((resolve) => setTimeout(resolve));
    const wanted = path ?? slotsOf(parts).find(({ text }) => text === '')?.path;
    const chips = [...(element?.querySelectorAll('button') ?? [])];
    (
      chips.find(({ dataset }) => dataset.slot === keyOf(wanted ?? fallback)) ?? chips.at(-1)
    )?.focus();
    opened = wanted && keyOf(wanted);
  }

  function lookOf({ path, text }: Slot): 'wrong' | 'new' | undefined {
    if (notes.some(({ name }) => name !== undefined && keyOf(name.path) === keyOf(path)))
      return 'wrong';
    return oldSlots?.some((old) => old.path[0] === path[0] && old.text === text) === false
      ? 'new'
      : undefined;
  }

  /** The present value comes first, so that Enter changes nothing. */
  function optionsOf({ field, path }: Slot): readonly { value: string; hint?: string }[] {
    // A new name is usually one that the other side has.
    const side = path[0] === 'rename' ? directions.find((each) => each !== direction) : direction;
    const key = field === 'site' ? 'cluster' : field;
    const known = names.find((each) => each.field === key && each.direction === side)?.names;
    const taken = slotsOf(parts).filter((each) => each.path[0] === path[0] && each.field === field);
    const free = (choices[field] ?? known ?? []).filter((name) =>
      taken.every(({ text }) => text !== name),
    );
    return [...new Set([typedText(rule, path), ...free])]
      .filter((value) => value !== '')
      .map((value) =>
        field in choices ? { value, hint: choiceWords(field, value, t) } : { value },
      );
  }

  const editingOf = (slot: Slot) =>
    onchange && {
      isOpen: opened === keyOf(slot.path),
      typed: typedText(rule, slot.path),
      options: () => optionsOf(slot),
      onopen: () => (opened = keyOf(slot.path)),
      onclose: () => (opened = undefined),
      onchoose(text: string) {
        onchange(withText(rule, slot.path, text));
        void ask(undefined, slot.path);
      },
      onremove() {
        onchange(without(rule, slot.path));
        void ask(undefined, slot.path);
      },
    };

  const additions = $derived(
    additionsTo(rule, direction, t).map((addition, index, all) => ({
      text: addition.text,
      divided: addition.isEffect && all[index - 1]?.isEffect === false,
      onselect() {
        onchange?.(addition.rule);
        void ask(addition.path);
      },
    })),
  );
</script>

<div class="sentence" bind:this={element}>
  {#each parts as part, index (typeof part === 'string' ? index : keyOf(part.path))}
    {#if typeof part === 'string'}
      <span>{part}</span>
    {:else}
      <SlotChip value={part} look={lookOf(part)} editing={editingOf(part)} />
    {/if}
  {/each}
  {#if onchange !== undefined}
    <span class="add">
      <Menu
        label={t('ui.rules.add.part')}
        items={additions}
        icon={Plus}
        compact
        kind="quiet"
        size="low"
      />
    </span>
  {/if}
</div>

<style>
  .sentence {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 6px;
    min-height: 26px;
    color: var(--text-second);
  }
  .add {
    display: flex;
  }
</style>
