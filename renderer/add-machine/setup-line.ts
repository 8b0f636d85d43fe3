// The line that sets up a new machine.

import { newestLevel } from '../../proto/compatibility.ts';
import { shellWord } from '../../proto/text/typed-text.ts';

export interface SetupAnswers {
  readonly code: string;
  /** Another syncer of a site needs only the code. */
  readonly name?: string;
  readonly registry?: string;
  readonly manager?: string;
}

export function setupLine({ code, name = '', registry = '', manager = '' }: SetupAnswers): string {
  const flags = {
    '--cluster-name': name,
    '--registry-addr': registry,
    // The code may come from a stolen site, and the line is run as root.
    '--invitation': code.replaceAll(/[^0-9A-Z-]/g, ''),
    '--managed-by': manager,
    // Another syncer of a site gets the level of that site.
    '--compatibility': name === '' ? '' : newestLevel,
  };
  const words = Object.entries(flags)
    .filter(([, value]) => value !== '')
    .map(([flag, value]) => `${flag}${value.startsWith('-') ? '=' : ' '}${shellWord(value)}`);
  return `sudo syncer setup ${words.join(' ')}`;
}
