// Gives the daemon its proxy. A system service has its own environment, and sudo drops that of the shell.

import { existsSync } from 'node:fs';
import { parseEnv } from 'node:util';
import { errorMessage } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { readProxy } from '../../../proto/proxy/url.ts';
import { valueOf } from '../../../proto/proxy/variables.ts';
import type { Environment } from '../../../proto/service/paths.ts';
import { replaceFile } from '../../../proto/system/replace-file.ts';
import { withScheme } from '../../../proto/text/typed-text.ts';
import { readGiven } from '../read-file.ts';

export interface ProxyPlan {
  readonly variables: Environment;
  /** Missing if the service has these variables already. */
  readonly save?: () => void;
}

/** `--proxy` comes first, then the service's `file`, then the shell. */
export function planProxy(
  flag: string | undefined,
  shell: Environment,
  file: string | undefined,
): ProxyPlan {
  const text = file !== undefined && existsSync(file) ? readGiven(file) : '';
  const stored = parseEnv(text);
  const inForce = (name: string): string => valueOf(name, stored) || valueOf(name, shell);
  const proxy = flag === undefined ? inForce('HTTPS_PROXY') : checked(flag);
  if (proxy === '') return { variables: {} };
  const variables = { HTTPS_PROXY: proxy, NO_PROXY: inForce('NO_PROXY') };
  if (file === undefined || proxy === valueOf('HTTPS_PROXY', stored)) return { variables };
  const others = text.replaceAll(/^[ \t]*(?:HTTPS|NO)_PROXY=.*\n?/gim, '').trimEnd();
  const lines = Object.entries(variables).flatMap(([name, value]) =>
    value === '' ? [] : `${name}='${value.replaceAll("'", '%27')}'\n`,
  );
  const save = (): void => {
    try {
      replaceFile(file, [others && `${others}\n`, ...lines].join(''), { mode: 0o600 });
    } catch (cause) {
      throw new SyncerError('settings.unwritable', { file, reason: errorMessage(cause) }, cause);
    }
  };
  return { variables, save };
}

function checked(typed: string): string {
  const url = withScheme(typed);
  try {
    readProxy(url, '--proxy');
    return url.replaceAll("'", '%27');
  } catch (cause) {
    // The value may contain a password.
    throw new SyncerError('setup.wrong-proxy', { value: typed.replace(/^.*@/s, '…@') }, cause);
  }
}
