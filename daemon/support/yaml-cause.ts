import { errorMessage } from '../../proto/error-message.ts';

/** Returns the cause of a YAML error without the text that its message quotes, which may be a secret. */
export function yamlCause(error: unknown): string {
  const message = errorMessage(error);
  return message.replace(/(?:: |\n|; please use |(?<=escape sequence) ).*/s, '');
}
