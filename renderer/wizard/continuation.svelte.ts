// Continue waits for the checks of its step, and stays there if one fails. Whoever has seen the failure may go on,
// because the registry or the other site may be started later.

import { untrack } from 'svelte';
import { draft, type Step } from './draft.svelte.ts';

/** Returns what Continue does. Must be called while a component is created. */
export function continuation(step: Step, goOn: () => void): () => void {
  const answers = $derived(
    [draft.registryAddress, draft.pool, draft.typedAddresses, draft.bind, draft.rpc].join(),
  );
  /** Typing on takes the request back. */
  let submitted = $state<string>();
  $effect(() => {
    if (submitted === undefined) return;
    const check = draft.checkOf(step);
    const isSame = submitted === answers;
    if (isSame && check === 'asking') return;
    submitted = undefined;
    if (isSame && check !== 'failed' && draft.isAnswered(step)) untrack(goOn);
  });
  return () => {
    if (draft.checkOf(step) === 'failed') goOn();
    else submitted = answers;
  };
}
