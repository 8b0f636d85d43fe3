// The fence for writes that a driver starts by itself, from a timer or after a reading. The engine's calls are fenced
// from outside (ha/election/fence.ts), but these would continue in a replica that no longer leads.

export interface BackgroundPermit {
  /** The epoch of the current term; 0 for a single syncer. What was planned in another one is outdated. */
  readonly epoch: number;
  /** Pass it to every request: it aborts when the term ends. */
  readonly signal: AbortSignal;
}

export interface BackgroundFence {
  /** Returns `undefined` if this process may not write now. It does not wait for the right to write. */
  permit(signal: AbortSignal): Promise<(BackgroundPermit & { end(): void }) | undefined>;
  mayRenew(): boolean;
}

/** A single syncer may always write. */
const unfenced: BackgroundFence = {
  permit: (signal) => Promise.resolve({ epoch: 0, signal, end: () => undefined }),
  mayRenew: () => true,
};

export class BackgroundWrites {
  #fence = unfenced;

  /** For a driver in its own thread, which does not learn whether this replica leads. */
  static forbidden(): BackgroundWrites {
    const background = new BackgroundWrites();
    background.fenceWith({ permit: () => Promise.resolve(undefined), mayRenew: () => false });
    return background;
  }

  fenceWith(fence: BackgroundFence): void {
    this.#fence = fence;
  }

  /** Whether leases may be renewed. That needs no permit, so that copies outlast a failure of etcd. */
  mayRenew(): boolean {
    return this.#fence.mayRenew();
  }

  /** Returns the result of `write`, or `fenced` if it was not allowed, or was aborted by the term's end or `signal`. */
  async run<T>(
    write: (permit: BackgroundPermit) => Promise<T>,
    signal: AbortSignal = new AbortController().signal,
  ): Promise<T | 'fenced'> {
    const permit = signal.aborted ? undefined : await this.#fence.permit(signal);
    if (permit === undefined) return 'fenced';
    try {
      return await write(permit);
    } catch (error) {
      if (permit.signal.aborted) return 'fenced';
      throw error;
    } finally {
      permit.end();
    }
  }
}
