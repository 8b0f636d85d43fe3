/** Calls `check` until it returns a value. Rejects after `limitMs` with the last error. */
export async function poll<T>(
  check: () => T | undefined | Promise<T | undefined>,
  limitMs: number,
  everyMs = 50,
): Promise<T> {
  const end = performance.now() + limitMs;
  let last: unknown;
  for (;;) {
    try {
      const found = await check();
      if (found !== undefined) return found;
      last = undefined;
    } catch (error) {
      last = error;
    }
    if (performance.now() > end) {
      throw new Error(`nothing came within ${limitMs} ms`, { cause: last });
    }
    await new Promise((resolve) => setTimeout(resolve, everyMs));
  }
}
