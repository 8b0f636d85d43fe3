// Loops with limited concurrency.

import type { RegistryError } from './result.ts';

/** Calls `work` for each item, at most `limit` at a time; rejects with the first error. */
export async function eachLimited<T>(
  items: readonly T[],
  limit: number,
  work: (item: T) => Promise<void>,
): Promise<void> {
  const rest = items.values();
  const worker = async (): Promise<void> => {
    for (const item of rest) await work(item);
  };
  await Promise.all(Array.from({ length: Math.min(limit, items.length) }, worker));
}

/** The same, but returns the first failure and starts no more calls after it. Running calls are awaited. */
export async function untilError<T>(
  items: readonly T[],
  limit: number,
  work: (item: T) => Promise<RegistryError | undefined>,
): Promise<RegistryError | undefined> {
  let error: RegistryError | undefined;
  await eachLimited(items, limit, async (item) => {
    const found = error === undefined ? await work(item) : undefined;
    if (found !== undefined) error = found;
  });
  return error;
}
