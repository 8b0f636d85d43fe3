/**
 * Keeps the process, or the worker thread, alive until `work` has ended. It may wait for nothing but a timer of the
 * clock or a driver's thread, which do not. So whatever might never end needs a deadline.
 */
export async function keepingAlive<Result>(work: () => Promise<Result>): Promise<Result> {
  const timer = setInterval(() => undefined, 86_400_000);
  try {
    return await work();
  } finally {
    clearInterval(timer);
  }
}
