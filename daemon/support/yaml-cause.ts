/** Returns the cause of a YAML error without the text that its message quotes, which may be a secret. */
export function yamlCause(error: unknown): string {
  const message = error instanceof Error ? error.message : String(error);
  return message.replace(/(?:: |\n|(?<=escape sequence) ).*/s, '');
}
