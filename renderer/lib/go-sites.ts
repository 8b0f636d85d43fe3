import { daemonState } from './daemon-state.svelte.ts';

/** Returns the sites whose instances we exchange with a Go syncer. Reads reactive state. */
export function goSites(): readonly string[] {
  const conditions = daemonState.state?.summary?.conditions ?? [];
  return conditions.filter(({ code }) => code === 'go-syncer').map(({ subject }) => subject);
}
