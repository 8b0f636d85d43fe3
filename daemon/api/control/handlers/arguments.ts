import { SyncerError, wrongArgument } from '../../../../proto/errors.ts';
import { isWorkstation } from '../../../../proto/status/workstation.ts';
import type { ControlBackend } from '../ports.ts';

export function requireText(argument: string, value: string): void {
  if (value !== '') return;
  throw wrongArgument(argument, "''", 'a name or id');
}

/** At a workstation, an answer such as “nothing would be lost” would seem to be about the sites. */
export function requireRegistry({
  engine,
  identity,
}: Pick<ControlBackend, 'identity' | 'engine'>): void {
  if (isWorkstation(engine.status()))
    throw new SyncerError('control.workstation', { name: identity.cluster });
}
