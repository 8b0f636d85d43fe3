<!-- The field in which a removal is confirmed by typing a name or a number. -->
<script lang="ts">
  import { withPlainSigns } from '../../proto/text/typed-text.ts';

  interface Props {
    expected: string;
    /** Says what to type. */
    label: string;
    /** Called whenever the typed or the expected text changes. */
    onchange: (isConfirmed: boolean) => void;
  }
  const { expected, label, onchange }: Props = $props();
  let text = $state('');
  /** A Chinese keyboard may give full-width digits. */
  const plain = (some: string): string => withPlainSigns(some).trim();
  const isConfirmed = $derived(plain(text) === plain(expected));
  $effect(() => onchange(isConfirmed));
</script>

<label>
  <span class="second">{label}</span>
  <input bind:value={text} autocomplete="off" spellcheck="false" />
</label>

<style>
  label {
    display: flex;
    flex-direction: column;
    gap: 6px;
    overflow-wrap: anywhere;
  }
</style>
