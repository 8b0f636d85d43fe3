// One answer for all who ask a fresh question of the registry at the same time.

/**
 * Returns a shared `read`. Each caller gets a result that was read after its call: while a reading is running, all new
 * callers wait for the next one.
 */
export function createSharedRead<T>(read: () => Promise<T>): () => Promise<T> {
  let underWay: Promise<unknown> = Promise.resolve();
  let next: Promise<T> | undefined;
  const begin = async (): Promise<T> => {
    // Its failure is that of those who waited for it.
    await underWay.catch(() => undefined);
    next = undefined;
    const reading = read();
    underWay = reading;
    return reading;
  };
  return () => (next ??= begin());
}
