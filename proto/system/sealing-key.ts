// Keeps the key for sealed secrets in the configuration, which a daemon gets from its parent (follow-parent.ts).
// Other users could read a command line, an environment or a file.

let leftKey: string | undefined;

/** Leaves the key of 32 bytes, in base64; an empty text leaves none. */
export function leaveSealingKey(key: string): void {
  if (key !== '') leftKey = key;
}

/** Returns the key that was left, in base64. */
export function sealingKey(): string | undefined {
  return leftKey;
}
