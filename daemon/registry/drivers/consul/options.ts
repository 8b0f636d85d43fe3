// The options of the driver for Consul.

import {
  auditMs,
  fullReadMs,
  ownersWaitMs,
  requestTimeoutMs,
  toolOptions,
} from '../../default-options.ts';
import { serverAt, urlOf } from '../../http/addresses.ts';
import { readSettings, type KindDescription, type SettingsOf } from '../../settings.ts';
import { InvalidSettingError } from '../../invalid-setting.ts';

export const consul = {
  kind: 'consul',
  title: { en: 'Consul' },
  address: { usual: 'http://127.0.0.1:8500', path: true, apiPath: '/v1' },
  // Consul has no users.
  login: ['token', 'token-file'],
  options: {
    datacenter: {
      type: 'text',
      about: {
        en: 'Only needed if it is not that of the agent',
        'zh-CN': '仅当与 agent 所在的不同时需要',
      },
    },
    namespace: {
      type: 'text',
      about: { en: 'Only for Consul Enterprise', 'zh-CN': '仅用于 Consul 企业版' },
    },
    partition: {
      type: 'text',
      about: { en: 'Only for Consul Enterprise', 'zh-CN': '仅用于 Consul 企业版' },
    },
    requestTimeoutMs,
    waitMs: {
      type: 'number',
      default: 60_000,
      minimum: 1,
      maximum: 600_000,
      about: {
        en: 'Longest wait of a blocking query. With a higher one, there are fewer queries while nothing changes, but Consul keeps abandoned ones longer',
        'zh-CN': '阻塞查询的最长等待时间；调大后空闲时查询更少，但 Consul 会更久保留已断开的查询',
      },
    },
    fullReadMs,
    auditMs,
    ownersWaitMs,
    ...toolOptions,
  },
} as const satisfies KindDescription;

export type ConsulSettings = Omit<SettingsOf<typeof consul>, 'addresses'> & {
  /** Without a final slash. */
  readonly addresses: readonly string[];
  /** The node of our copies. */
  readonly node: string;
};

/** Throws an error that names the key, the value and the remedy. */
export function consulSettings(options: unknown): ConsulSettings {
  const { addresses, ...rest } = readSettings(consul, options);
  return { ...rest, addresses: addresses.map(baseUrlOf), node: `syncer-${rest.cluster}` };
}

function baseUrlOf(address: string): string {
  const url = urlOf(address, 'http://host:8500');
  if (url.username + url.password === '') return serverAt(url).shown;
  throw new InvalidSettingError(
    'addresses',
    `'${url.origin}' has a user; Consul takes a token (registry.credentials.token)`,
    { is: 'base-url' },
  );
}
