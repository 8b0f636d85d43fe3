// Decides who answers a request of the page.

import type { Addressed, DaemonHandlers } from '../../proto/ipc/contract.ts';

interface Shown {
  /** These answer some requests from this machine's files. */
  readonly handlers: DaemonHandlers;
  readonly link: { readonly handlers: DaemonHandlers };
}

/** Passes each request to the daemon that is shown at that moment. Only the daemon itself may take one for a managed site. */
export function handlersOf(shown: () => Shown): DaemonHandlers {
  const names = Object.keys(shown().handlers) as (keyof DaemonHandlers)[];
  const forward = (name: keyof DaemonHandlers) => (request: Addressed, signal: AbortSignal) => {
    const { handlers } = request.at === undefined ? shown() : shown().link;
    return handlers[name](request as never, signal);
  };
  return Object.fromEntries(
    names.map((name) => [name, forward(name)]),
  ) as unknown as DaemonHandlers;
}
