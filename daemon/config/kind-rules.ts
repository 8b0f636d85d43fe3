// Finds valid addresses and credentials that one kind of registry cannot use.

import type { Login } from '../registry/access.ts';
import type { KindDescription } from '../registry/settings.ts';
import type { RawValue } from './layers.ts';
import { sourceName, type ConfigProblem } from './problems.ts';
import { redacted } from '../../proto/text/redact.ts';

/** Returns the problems of this kind of registry with the common keys. */
export function checkForKind(
  { address: { path, apiPath }, login }: KindDescription,
  values: ReadonlyMap<string, RawValue>,
): readonly ConfigProblem[] {
  const addresses = values.get('registry.addresses');
  const list: readonly unknown[] = Array.isArray(addresses?.value) ? addresses.value : [];
  const problems = list.flatMap((address, index): readonly ConfigProblem[] => {
    if (addresses === undefined || (path === true && apiPath === undefined)) return [];
    const { pathname, origin } = new URL(String(address));
    const extra = new RegExp(apiPath === undefined ? '/+[^/].*' : `${apiPath}/*$`).exec(pathname);
    if (extra === null) return [];
    const source = sourceName(addresses.sourceOf([index]));
    const parameters = {
      key: 'registry.addresses',
      value: String(address),
      source,
      nearest: origin + pathname.slice(0, extra.index),
    };
    const expects =
      apiPath === undefined
        ? ({ key: 'config.expects.no-path', parameters: {} } as const)
        : ({ key: 'config.expects.no-api-path', parameters: { path: extra[0] } } as const);
    return [{ code: 'config.wrong-value', parameters, expects }];
  });
  return [...problems, ...checkLogin(login, values)];
}

/** Returns the problem of credentials that the registry does not accept. */
export function checkLogin(
  login: readonly Login[],
  values: ReadonlyMap<string, RawValue>,
): readonly ConfigProblem[] {
  // A token takes precedence over an account.
  const way = (['token', 'account'] as const).find((each) =>
    values.has(`registry.credentials.${each}`),
  );
  if (way === undefined || login.includes(way)) return [];
  const key = `registry.credentials.${way}`;
  const source = sourceName(values.get(key)?.source ?? { kind: 'default' });
  const parameters = { key, value: redacted, nearest: 'none', source };
  const other = way === 'account' ? 'token' : 'account';
  const takes = login.includes(other) ? other : 'no-login';
  const expects = { key: `config.expects.${takes}`, parameters: {} } as const;
  return [{ code: 'config.wrong-value', parameters, expects }];
}
