// Listens to a signal that thousands of calls share. A removed listener of Node still points to the next one. So one that
// has reached V8's old generation keeps all later ones alive until a full collection, with whatever they refer to.

/** Calls `react` when `signal` is aborted. Returns the function that ends this, and lets go of `react`. */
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

function nothing(): void {
  // Without a signal, or after the end, there is nothing to do.
}
