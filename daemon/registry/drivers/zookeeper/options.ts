// The options of the driver for ZooKeeper.

import type { ConnectionOptions } from 'node:tls';
import { renewed } from '../../../support/renewed-certificates.ts';
import { trustSystemCas } from '../../../support/system-ca.ts';
import { ownersWaitMs, requestTimeoutMs, toolOptions } from '../../default-options.ts';
import { trustOptions } from '../../http/tls-options.ts';
import { readSettings, type KindDescription, type SettingsOf } from '../../settings.ts';
import { parseConnectString, serverText } from './client/connect-string.ts';
import type { Roots } from './content.ts';
import { layoutNames, type LayoutName } from './projection.ts';
import { InvalidSettingError } from '../../invalid-setting.ts';

export const zookeeper = {
  kind: 'zookeeper',
  title: { en: 'ZooKeeper' },
  address: { usual: 'http://127.0.0.1:2181', path: true },
  login: ['account'],
  options: {
    layouts: {
      type: 'list',
      default: [],
      about: {
        en: `For which applications copies are written (${layoutNames.join(', ')}); none named: for those that are found there`,
        'zh-CN': `为哪些应用写入同步实例（${layoutNames.join('、')}）；未指定时按该处实际存在的应用`,
      },
    },
    dubboRoot: {
      type: 'text',
      default: '/dubbo',
      about: {
        en: 'The `group` of Dubbo’s registry settings, for both levels',
        'zh-CN': '即 Dubbo 注册中心配置的 `group`，适用于接口级和应用级',
      },
    },
    servicesRoot: {
      type: 'text',
      default: '/services',
      about: {
        en: 'Where Spring Cloud registers, and Dubbo 3 at application level without a `group`',
        'zh-CN': 'Spring Cloud 以及未设置 `group` 的 Dubbo 3 应用级注册的目录',
      },
    },
    chassisRoot: {
      type: 'text',
      default: '/servicecomb/registry',
      about: {
        en: 'Where applications with java-chassis 3 register',
        'zh-CN': '使用 java-chassis 3 的应用注册在此处',
      },
    },
    ownRoot: {
      type: 'text',
      default: '/servicecenter-syncer',
      about: {
        en: 'Holds the syncer’s own notes; the same for all syncers of this ZooKeeper',
        'zh-CN': '存放同步器自身的记录；同一 ZooKeeper 的所有同步器相同',
      },
    },
    authScheme: {
      type: 'text',
      words: ['auto', 'sasl', 'both'],
      default: 'auto',
      about: {
        en: 'How the account logs in. auto: by digest, and also by SASL (DIGEST-MD5) if the server demands it. sasl: only by SASL, for sasl: ACLs. both: for digest: and sasl: ACLs',
        'zh-CN':
          'auto：使用 digest，服务器要求时同时使用 SASL（DIGEST-MD5）；sasl：仅使用 SASL，适用于 sasl: ACL；both：适用于同时有 digest: 和 sasl: ACL 的情况',
      },
    },
    requestTimeoutMs,
    ownersWaitMs,
    ...toolOptions,
  },
} as const satisfies KindDescription;

export type ZooKeeperSettings = Omit<SettingsOf<typeof zookeeper>, 'layouts'> & {
  /** `host:port,host:port/folder`. */
  readonly servers: string;
  /** `undefined` for plain TCP. */
  readonly secure: (() => ConnectionOptions) | undefined;
  readonly roots: Roots;
  readonly layouts: readonly LayoutName[];
};

/** Throws an error that names the key, the value and the remedy. */
export function zookeeperSettings(given: unknown): ZooKeeperSettings {
  const settings = readSettings(zookeeper, given);
  const { addresses, tls = {}, layouts } = settings;
  const schemes = new Set(addresses.map((address) => address.startsWith('https://')));
  if (schemes.size > 1) {
    throw new InvalidSettingError(
      'addresses',
      'some are http and some https; ZooKeeper speaks TLS at all, or at none',
      { is: 'one-scheme' },
    );
  }
  if (settings.authScheme !== 'auto' && settings.credentials === undefined) {
    throw new InvalidSettingError(
      'credentials.account',
      `missing; authScheme '${settings.authScheme}' needs an account and its password (Kerberos is not supported)`,
      { is: 'partner', of: 'authScheme' },
    );
  }
  return {
    ...settings,
    servers: combineServers(addresses),
    secure: schemes.has(true)
      ? () => {
          const { insecure, serverName, ...texts } = renewed(tls);
          if (texts.ca === undefined) trustSystemCas();
          return { ...texts, ...trustOptions({ ca: texts.ca, serverName, insecure }) };
        }
      : undefined,
    roots: resolveRoots(settings),
    layouts: layouts.map(layoutOf),
  };
}

/** Combines the addresses into one ensemble. Any of them can name its folder. */
function combineServers(addresses: readonly string[]): string {
  const ensembles = addresses.map((address) => {
    if (/^\w+:\/\/[^/]*@/.test(address)) {
      throw new InvalidSettingError(
        'addresses',
        'one names a user; give it as registry.credentials.account and .password',
        { is: 'base-url' },
      );
    }
    return parseConnectString(address.replace(/^https?:\/\//, ''));
  });
  const folders = new Set(ensembles.flatMap(({ chroot }) => (chroot === '' ? [] : [chroot])));
  if (folders.size > 1) {
    const named = [...folders].join(', ');
    throw new InvalidSettingError('addresses', `they name different folders, ${named}; name one`, {
      is: 'one-folder',
      folders: named,
    });
  }
  return (
    ensembles.flatMap(({ servers }) => servers.map(serverText)).join(',') + [...folders].join('')
  );
}

function resolveRoots(settings: SettingsOf<typeof zookeeper>): Roots {
  const names = ['ownRoot', 'dubboRoot', 'servicesRoot', 'chassisRoot'] as const;
  for (const name of names) {
    const root = settings[name];
    if (!/^(\/(?!\.{1,2}(\/|$))[^/\s]+)+$/.test(root)) {
      throw new InvalidSettingError(
        name,
        `'${root}' is no folder of a ZooKeeper; write it as /services`,
        {
          is: 'node-folder',
        },
      );
    }
    // With a registry group, Dubbo keeps both of its levels in one folder.
    const isShared = (each: string): boolean =>
      settings.dubboRoot === settings.servicesRoot &&
      [name, each].every((one) => one === 'dubboRoot' || one === 'servicesRoot');
    const other = names.find(
      (each) => each !== name && !isShared(each) && `${root}/`.startsWith(`${settings[each]}/`),
    );
    if (other !== undefined) {
      throw new InvalidSettingError(
        name,
        `'${root}' lies in ${other}; give each a folder of its own`,
        {
          is: 'own-folder',
          other,
        },
      );
    }
  }
  const { ownRoot, dubboRoot, servicesRoot, chassisRoot } = settings;
  return { own: ownRoot, dubbo: dubboRoot, services: servicesRoot, chassis: chassisRoot };
}

function layoutOf(name: string): LayoutName {
  const known = layoutNames.find((each) => each === name);
  if (known !== undefined) return known;
  const words = layoutNames.join(', ');
  throw new InvalidSettingError('layouts', `there is no '${name}'; there are ${words}`, {
    is: 'one-of',
    words,
  });
}
