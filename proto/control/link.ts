// A connection to the daemon that is opened again after it has broken.

import type { ControlClient } from './client.ts';

export interface ControlLink {
  /** Connects on first use and after a failure. Rejects with `SyncerError`. */
  client(): Promise<ControlClient>;
  /** Closes the connection; the next use connects again. */
  drop(): void;
}

/** Makes a link of a function that connects. */
export function controlLink(connect: () => Promise<ControlClient>): ControlLink {
  let current: Promise<ControlClient> | undefined;
  const drop = (): void => {
    const dropped = current;
    current = undefined;
    dropped?.then(
      (client) => client.close(),
      // The caller that was waiting for it has already seen the failure.
      () => undefined,
    );
  };
  return {
    drop,
    async client() {
      const attempt = (current ??= connect());
      try {
        return await attempt;
      } catch (error) {
        if (current === attempt) current = undefined;
        throw error;
      }
    },
  };
}
