import { countedAt } from '../../proto/status/counted-here.ts';
import { clock, daemonState } from './daemon-state.svelte.ts';
import { formatTime } from './format.ts';
import { language } from './language.svelte.ts';

/** Whether the registry was read completely and still answers. Before that, it only seems to be empty. Reactive. */
export function isRegistryRead(): boolean {
  return daemonState.state?.registry?.state === 'answering';
}

/** `countedAt` the site that is shown. Reactive. */
export function countedHere(count: number | undefined): number | undefined {
  return countedAt(daemonState.state, count);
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
