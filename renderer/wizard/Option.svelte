<!-- One of several answers, as a box. The chosen one shows what else it needs. -->
<script lang="ts">
  import { tick, type Snippet } from 'svelte';

  interface Props {
    group: string;
    title: string;
    about: string;
    checked: boolean;
    disabled?: boolean;
    onchoose: () => void;
    /** The flag that does the same. */
    flag?: string | undefined;
    /** Above the title. The flag then stands below the text. */
    picture?: Snippet;
    children?: Snippet;
  }
  const {
    group,
    title,
    about,
    checked,
    disabled = false,
    onchoose,
    flag,
    picture,
    children,
  }: Props = $props();
  const id = $props.id();
  let more = $state<HTMLElement>();

  /** A click goes on to the field of the answer. The arrow keys must stay among the answers. */
  async function choose(radio: HTMLElement): Promise<void> {
    const isByKey = radio.matches(':focus-visible');
    onchoose();
    await tick();
    if (!isByKey) more?.querySelector('input')?.focus();
  }
</script>

<div class="box" class:checked class:tall={picture !== undefined}>
  {#if picture}<div class="picture">{@render picture()}</div>{/if}
  <div class="words">
    <input
      {id}
      type="radio"
      name={group}
      {checked}
      {disabled}
      aria-describedby="{id}-about"
      onchange={({ currentTarget }) => void choose(currentTarget)}
    />
    <label for={id}>{title}</label>
    <p id="{id}-about" class="small second">{about}</p>
    {#if flag !== undefined}<code class="quiet">{flag}</code>{/if}
    {#if children && checked}<div class="more" bind:this={more}>{@render children()}</div>{/if}
  </div>
</div>

<style>
  .box {
    position: relative;
    display: flex;
    flex-direction: column;
    overflow: clip;
    border: 1px solid var(--line-box);
    border-radius: var(--radius-large);
  }
  .box:has(> .words > input:enabled):hover {
    border-color: var(--line-strong);
  }
  .box.box.checked {
    border-color: var(--accent);
    box-shadow: 0 0 0 3px var(--accent-soft);
  }
  .words {
    display: grid;
    flex: 1;
    grid-template: 'radio title flag' 20px '. about about' 1fr / 26px minmax(0, 1fr) max-content;
    padding: var(--space-3) 14px var(--space-3) var(--space-3);
  }
  .tall .words {
    grid-template: 'radio title' 26px 'about about' 1fr 'flag flag' / 24px minmax(0, 1fr);
  }
  input {
    grid-area: radio;
    position: relative;
    top: 2.5px;
    z-index: 1;
  }
  label {
    grid-area: title;
    font-weight: 600;
  }
  /* A click anywhere in the box chooses it. */
  .box:not(.checked) input:enabled + label::after {
    position: absolute;
    inset: 0;
    content: '';
    cursor: pointer;
  }
  p {
    grid-area: about;
    line-height: 18px;
  }
  code {
    grid-area: flag;
  }
  .tall code {
    margin-top: var(--space-2);
  }
  .picture {
    display: grid;
    height: 132px;
    border-bottom: 1px solid var(--line);
    background: var(--surface-sunken);
    place-items: center;
  }
  .more {
    grid-column: 2 / -1;
    margin-top: 10px;
  }
</style>
