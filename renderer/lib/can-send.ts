import type { ControlMethod } from '../../proto/control/requests.ts';
import { daemonState } from './daemon-state.svelte.ts';
import { target } from './target.ts';

/** The desktop program does these without a running daemon, too. */
const always: ReadonlySet<ControlMethod> = new Set(['applyConfig', 'rollBackConfig', 'restart']);

/** Whether anybody would hear the request now. Reads reactive state. */
export function canSend(method: ControlMethod): boolean {
  return (
    (target === undefined && always.has(method)) || daemonState.connection.state === 'connected'
  );
}
