import { wrongArgument } from '../../../../proto/errors.ts';

export function requireText(argument: string, value: string): void {
  if (value !== '') return;
  throw wrongArgument(argument, "''", 'a name or id');
}
