// The options of the driver for Eureka.

import { unescape } from 'node:querystring';
import {
  auditMs,
  fullReadMs,
  ownersWaitMs,
  requestTimeoutMs,
  writeConnections,
  toolOptions,
} from '../../default-options.ts';
import { serverAt, urlOf, type ServerAddress } from '../../http/addresses.ts';
import { readSettings, type KindDescription, type SettingsOf } from '../../settings.ts';

export const eureka = {
  kind: 'eureka',
  title: { en: 'Eureka' },
  address: { usual: 'http://127.0.0.1:8761/eureka', path: true },
  login: ['account'],
  options: {
    preferIpAddress: {
      type: 'boolean',
      default: false,
      about: {
        en: 'Other sites call applications here by their `ipAddr` instead of their `hostName`. For host names that only this network resolves',
        'zh-CN':
          '其他站点用 `ipAddr` 调用这里的应用，不使用其 `hostName`；适用于只有本网络能解析的主机名',
      },
    },
    requestTimeoutMs,
    writeConnections,
    fullReadMs,
    auditMs,
    ownersWaitMs,
    renewEveryMs: {
      type: 'number',
      default: 25_000,
      minimum: 1,
      // A server expects a renewal of each instance every 30 s. Otherwise, it assumes that its
      // clients are failing.
      maximum: 30_000,
      about: {
        en: 'Every copy is renewed once in this time',
        'zh-CN': '每个同步实例在此时间内续约一次',
      },
    },
    ...toolOptions,
  },
} as const satisfies KindDescription;

/** A server, and our login there. Its path is usually `/eureka`. */
export interface EurekaAddress extends ServerAddress {
  /** `Basic ...`, or `undefined` without a login. */
  readonly authorization: string | undefined;
}

export type EurekaSettings = Omit<SettingsOf<typeof eureka>, 'addresses'> & {
  readonly addresses: readonly EurekaAddress[];
};

/** Throws an error that names the key, the value and the remedy. */
export function eurekaSettings(options: unknown): EurekaSettings {
  const { addresses, ...rest } = readSettings(eureka, options);
  return { ...rest, addresses: addresses.map((each) => addressOf(each, rest.credentials)) };
}

function addressOf(address: string, credentials: EurekaSettings['credentials']): EurekaAddress {
  const url = urlOf(address, 'http://host:8761/eureka');
  const server = serverAt(url, '/eureka');
  const user =
    url.username === ''
      ? credentials
      : { name: unescape(url.username), password: unescape(url.password) };
  const login = user && Buffer.from(`${user.name}:${user.password}`).toString('base64');
  return { ...server, authorization: login && `Basic ${login}` };
}
