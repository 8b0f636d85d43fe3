// Removes secrets and the user's name from the support bundle. This happens when the bundle is collected, so that the
// preview shows exactly what is saved.

import { accountName } from '../control/caller.ts';
import { redact, redacted } from '../text/redact.ts';
import { homeDirectory } from '../system/home-directory.ts';

/** Secrets as they are written in a YAML file or a flag, which messages never quote. */
const setting =
  /((?:password|passwd|secret|token|cookie|encrypt|api[-_]?key|gossip\.?keys?)(?:: |=))(?:'[^']*'|\[[^\]]*\]|[^\s,;"\\]+)/gi;
/** Base64 of 16, 24 or 32 bytes, the format of gossip keys. */
const gossipKey =
  /(?<![A-Za-z0-9+/=])(?:[A-Za-z0-9+/]{22}==|[A-Za-z0-9+/]{32}|[A-Za-z0-9+/]{43}=)(?![A-Za-z0-9+/=])/g;
/** These name no person, and are also ordinary words in the bundle. */
const systemAccounts: ReadonlySet<string> = new Set(['root', 'syncer', 'node']);

/** Returns the text without secrets, the home directory as `~`, the user's name as `(user)`. */
export function anonymise(text: string, home = homeDirectory(), user = accountName()): string {
  const plain = redact(text)
    .replace(setting, `$1${redacted}`)
    .replace(gossipKey, (found) => (/^[0-9a-f]+$/i.test(found) ? found : redacted));
  // In JSON, the backslashes of a Windows path are doubled.
  const homes = home.length > 1 ? [home, JSON.stringify(home).slice(1, -1)] : [];
  const withoutHome = homes.reduce((rest, one) => rest.replaceAll(one, '~'), plain);
  // A very short name would be found inside other words, and a number among the figures.
  if (user.length < 3 || /^\d+$/.test(user) || systemAccounts.has(user)) return withoutHome;
  return withoutHome.replace(
    new RegExp(`(?<![\\w-])${user.replaceAll(/[^\w]/g, '\\$&')}(?![\\w-])`, 'g'),
    '(user)',
  );
}
