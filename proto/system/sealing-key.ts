// Passes the key for sealed secrets in the configuration to a daemon: its starter puts it into the memory of the
// process before the program is loaded. Other users could read a command line, an environment or a file.

const globalKey = Symbol.for('syncer.sealing-key');

/** Leaves the key of 32 bytes, in base64; an empty text leaves none. */
export function leaveSealingKey(key: string): void {
  if (key !== '') Reflect.set(globalThis, globalKey, key);
}

/** Returns the key that was left, in base64. */
export function sealingKey(): string | undefined {
  return Reflect.get(globalThis, globalKey) as string | undefined;
}
