// The passwords, tokens and keys of the configuration, which must never appear in the log.

import { isSecretName } from '../../proto/text/redact.ts';
import { findKey } from '../config/keys.ts';
import type { Config } from '../config/schema.ts';
import { receiversOf } from '../monitor/notify/receivers.ts';

/**
 * Returns what the log has to hide. A password like `nacos` that is also the account or part of an address is left
 * out: addresses would be unreadable, and the gap in them would give it away.
 */
export function secretsOf(config: Config): readonly string[] {
  const { registry, cluster } = config;
  const accounts = [registry.credentials.account ?? '', cluster.etcdCredentials.user ?? ''];
  const open = [...accounts, registry.kind, ...registry.addresses, ...cluster.etcd];
  const ofWebhooks = receiversOf(config.notify).flatMap(({ url, secrets }) => [url, ...secrets]);
  const secrets = secretsBelow(config, '', false).filter(
    ({ key, value }) => !(/password$/i.test(key) && open.some((text) => text.includes(value))),
  );
  return [...secrets.map(({ value }) => value), ...ofWebhooks];
}

/** Inside a structure, such as the options of a driver, the values with the name of a secret count. */
function secretsBelow(
  value: unknown,
  path: string,
  isSecret: boolean,
): readonly { key: string; value: string }[] {
  if (typeof value === 'string') return isSecret ? [{ key: path, value }] : [];
  if (Array.isArray(value)) return value.flatMap((item) => secretsBelow(item, path, isSecret));
  if (typeof value !== 'object' || value === null || path === 'rules') return [];
  return Object.entries(value).flatMap(([name, inner]) => {
    const key = path === '' ? name : `${path}.${name}`;
    return secretsBelow(inner, key, findKey(key)?.secret ?? isSecretName(name));
  });
}
