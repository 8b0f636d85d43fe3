import { clock, daemonState } from './daemon-state.svelte.ts';
import { formatTime } from './format.ts';
import { language } from './language.svelte.ts';

/** Whether the registry was read completely and still answers. Before that, it only seems to be empty. Reactive. */
export function isRegistryRead(): boolean {
  return daemonState.state?.registry?.state === 'answering';
}

/** Returns a number of things in the registry, or undefined if it may be 0 only because nothing was read. Reactive. */
export function countedHere(count: number | undefined): number | undefined {
  return count === 0 && !isRegistryRead() ? undefined : count;
}

const incompleteReasons = ['waiting-for-owners', 'suspicious-loss', 'differing-nodes'];

/** Returns why the content of the registry is unknown, and since when. Reactive. */
export function unreadText(): string {
  const { reason = 'starting', sinceMs = 0 } = daemonState.state?.registry ?? {};
  if (reason === 'starting') return language.t('ui.empty.unread');
  return language.t('ui.empty.unreadable', {
    reason: incompleteReasons.includes(reason) ? 'incomplete' : reason,
    time: formatTime(sinceMs, clock.todayMs, language.locale),
  });
}
