// Listens to an `AbortSignal` that outlives the call.

/**
 * Calls `react` when `signal` is aborted. Returns the function that ends this, and lets go of `react`: a removed listener
 * of Node still points to the next one. So one in V8's old generation would keep all later calls alive until a full collection.
 */
export function onAbort(signal: AbortSignal | undefined, react: () => void): () => void {
  if (signal === undefined) return nothing;
  let current = react;
  const listener = (): void => current();
  signal.addEventListener('abort', listener, { once: true });
  return () => {
    current = nothing;
    signal.removeEventListener('abort', listener);
  };
}

const nothing = (): void => undefined;

/** Settles like `work`, or rejects with the reason of `signal` if that is aborted first. The work goes on. */
export function untilAborted<T>(work: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  const { promise, resolve, reject } = Promise.withResolvers<T>();
  const abort = (): void => reject(signal?.reason);
  if (signal?.aborted === true) abort();
  work.then(resolve, reject);
  return promise.finally(onAbort(signal, abort));
}
