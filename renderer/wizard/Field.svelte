<!-- A field of the wizard. If a flag or a variable fixes its key, the field is only shown. -->
<script lang="ts">
  import { untrack, type ComponentProps } from 'svelte';
  import { flagsOf } from '../../proto/flags.ts';
  import TextField from '../components/TextField.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { describeAnswer, isNoAddress } from '../settings/problem.ts';
  import Checked from './Checked.svelte';
  import { draft } from './draft.svelte.ts';

  interface Props extends ComponentProps<typeof TextField> {
    value: string;
    hint?: string;
    /** The key of this syncer that it is about. */
    key?: string | undefined;
  }
  let { value = $bindable(), key = '', hint = '', children, ...field }: Props = $props();
  const lock = $derived(draft.lockOf(key));
  const problems = $derived(
    draft.problems.filter((problem) => draft.fieldOf(problem) === key && !isNoAddress(problem)),
  );
  $effect(() => {
    const shown = key;
    if (shown === '') return undefined;
    untrack(() => draft.shownKeys.add(shown));
    return () => draft.shownKeys.delete(shown);
  });
</script>

<TextField
  {...field}
  bind:value
  flag={flagsOf(key)[0]}
  disabled={lock !== undefined}
  hint={lock === undefined ? hint : language.t('ui.settings.locked', { source: lock })}
>
  {#each problems as problem, index (index)}
    <Checked tone="bad" {...describeAnswer(problem, key, language.t)} />
  {/each}
  {@render children?.()}
</TextField>
