// The settings that the membership in a closed pool overrides: the name of the site, and the certificates between sites.
// They cause a notice and no error, because a machine that refused to start would have to be visited.

import { shellWord } from '../../proto/text/typed-text.ts';
import type { ConfigAccess } from '../config/live/types.ts';
import type { LoadedConfig } from '../config/load.ts';
import type { Message } from '../config/problems.ts';
import type { Config } from '../config/schema.ts';
import { memberName } from '../config/site-name.ts';
import { followsName } from '../mesh/closed-by-default.ts';
import { keepsOwnCa } from '../mesh/stay-closed.ts';
import { readPool } from '../mesh/trust/pool-file.ts';

export function withMembership(loaded: LoadedConfig & { readonly config: Config }): LoadedConfig {
  const { config, entries } = loaded;
  const site = memberName(config.dataDir);
  if (site === undefined || keepsOwnCa(config) || followsName(config)) return loaded;
  const notices = [...loaded.notices, ...certificateNotices(config)];
  const isMember = (): boolean => isAdmitted(config.dataDir);
  // An expelled site may choose the name with which it joins again.
  if (site === config.clusterName || !isMember()) return { ...loaded, notices, isMember };
  const parameters = { site, value: shellWord(config.clusterName) };
  return {
    ...loaded,
    isMember,
    config: { ...config, clusterName: site },
    entries: entries.map((one) => (one.key === 'clusterName' ? { ...one, effective: site } : one)),
    notices: [...notices, { key: 'notices.config.member-name', parameters }],
  };
}

/** Returns the name that somebody has set, whether it is in force or not. */
export function configuredName(access: ConfigAccess): string | undefined {
  const { value, source } = access.view().values.find(({ key }) => key === 'clusterName') ?? {};
  return typeof value === 'string' && source !== 'derived' ? value : undefined;
}

function certificateNotices({ tls }: Config): readonly Message[] {
  return tls.cert === undefined ? [] : [{ key: 'notices.config.member-tls', parameters: {} }];
}

function isAdmitted(dataDir: string): boolean {
  try {
    const { roster, key } = readPool(dataDir);
    return roster.siteOf(key.id) !== undefined;
  } catch {
    // The start refuses a damaged membership.
    return false;
  }
}
