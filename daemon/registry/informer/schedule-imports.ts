// Tells whether we are importing: a site's first copies, or their replacements after its applications have restarted.

/** An import writes more than `perMs` copies, until it is `threshold` ahead. With `max`, it ends 2 s after its last write. */
const growth = { perMs: 0.1, threshold: 200, max: 400 };

/** A leaky bucket of the copies that we write or delete. */
export class ImportDetector {
  #level = 0;
  #countedMs = -Infinity;

  count(nowMs: number): void {
    this.#level = Math.min(growth.max, this.#levelAt(nowMs) + 1);
    this.#countedMs = nowMs;
  }

  isImporting(nowMs: number): boolean {
    return this.#levelAt(nowMs) >= growth.threshold;
  }

  #levelAt(nowMs: number): number {
    return Math.max(0, this.#level - (nowMs - this.#countedMs) * growth.perMs);
  }
}
