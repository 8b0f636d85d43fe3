<!-- A text field that offers values. Any other text is accepted too, such as a pattern. -->
<script lang="ts">
  import { Combobox } from 'bits-ui';

  interface Props {
    label: string;
    /** The text at first. */
    value?: string;
    placeholder?: string;
    /** Those that contain the typed text are shown. */
    options: readonly { readonly value: string; readonly hint?: string }[];
    /** Called with each typed letter, for example to load options. */
    oninput?: (text: string) => void;
    /** Called with the chosen option, or with the typed text on Enter. */
    onchoose: (value: string) => void;
  }
  const { label, value = '', placeholder, options, oninput, onchoose }: Props = $props();
  const maxShown = 50;

  let typed = $state<string>();
  let isOpen = $state(false);
  const shown = $derived.by(() => {
    const wanted = typed?.trim() ?? '';
    const matching = options.filter(({ value }) =>
      value.toLowerCase().includes(wanted.toLowerCase()),
    );
    // The typed text comes first, so that Enter never takes anything else unasked.
    const exact = matching.find(({ value }) => value === wanted) ?? { value: wanted };
    const others = matching.filter((option) => option !== exact);
    return (wanted === '' ? others : [exact, ...others]).slice(0, maxShown);
  });
</script>

<Combobox.Root
  type="single"
  inputValue={typed ?? value}
  bind:open={() => isOpen && shown.length > 0, (next) => (isOpen = next)}
  bind:value={
    () => '',
    (chosen) => {
      typed = chosen;
      onchoose(chosen);
    }
  }
>
  <Combobox.Input
    aria-label={label}
    {placeholder}
    spellcheck="false"
    autocomplete="off"
    onfocus={() => (isOpen = true)}
    oninput={({ currentTarget }) => {
      typed = currentTarget.value;
      isOpen = true;
      oninput?.(typed);
    }}
  />
  <Combobox.Content
    class="float list"
    align="start"
    sideOffset={4}
    collisionPadding={8}
    strategy="fixed"
    aria-label={label}
  >
    {#each shown as option (option.value)}
      <Combobox.Item class="option" value={option.value} label={option.value}>
        {option.value}
        {#if 'hint' in option}<span class="end small quiet">{option.hint}</span>{/if}
      </Combobox.Item>
    {/each}
  </Combobox.Content>
</Combobox.Root>
