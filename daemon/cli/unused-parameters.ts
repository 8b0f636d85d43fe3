// Says which parameters of a registry's address a command leaves out of the settings that it writes.

import { parseRegistryAddress, unusedParameters } from '../../proto/text/registry-address.ts';
import type { Session } from './session.ts';

export function warnOfUnusedParameters({ io, t }: Session, address: string, kind?: string): void {
  const parameters = unusedParameters(parseRegistryAddress(address, kind));
  if (parameters !== undefined)
    io.error(`! ${t('notices.config.unused-parameters', parameters)}\n`);
}
