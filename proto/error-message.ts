/** Returns the message of a thrown value, which need not be an `Error`. */
export function errorMessage(thrown: unknown): string {
  return thrown instanceof Error ? thrown.message : String(thrown);
}

/** Returns the code of a system error, such as `ENOENT`. */
export function errorCode(thrown: unknown): string | undefined {
  // Not `instanceof Error`: an error that `node:vm` throws belongs to another realm.
  const hasCode = typeof thrown === 'object' && thrown !== null && 'code' in thrown;
  return hasCode ? String(thrown.code) : undefined;
}
