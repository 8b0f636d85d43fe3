// The options of the Nacos driver.

import {
  ownersWaitMs,
  requestTimeoutMs,
  writeConnections,
  toolOptions,
} from '../../default-options.ts';
import { serverAt, urlOf, type ServerAddress } from '../../http/addresses.ts';
import { readSettings, type KindDescription, type SettingsOf } from '../../settings.ts';
import { InvalidSettingError } from '../../invalid-setting.ts';
import { defaultGroup, groupPattern } from './service-id.ts';

export const nacos = {
  kind: 'nacos',
  title: { en: 'Nacos' },
  address: { usual: 'http://127.0.0.1:8848/nacos', path: true },
  login: ['account'],
  options: {
    namespace: {
      type: 'text',
      default: 'public',
      about: {
        en: 'Its id, not its name. Stands for the project `default`',
        'zh-CN': '填写 ID 而非名称；对应项目 `default`',
      },
    },
    group: {
      type: 'text',
      default: defaultGroup,
      about: {
        en: 'Stands for the app `default`',
        'zh-CN': '对应名为 `default` 的应用',
      },
    },
    requestTimeoutMs,
    writeConnections,
    pageSize: {
      type: 'whole-number',
      default: 5_000,
      minimum: 1,
      about: {
        en: 'Services per page of a reading. With fewer, answers are smaller, but a change in between makes them inconsistent more often',
        'zh-CN': '每页读取的服务数；调小后单次应答更小，但更难拼成一致的整体',
      },
    },
    pushPortOffset: {
      type: 'whole-number',
      default: 1_000,
      about: {
        en: 'Distance of the gRPC port from the HTTP port (`nacos.server.grpc.port.offset` of a server)',
        'zh-CN': 'gRPC 端口相对 HTTP 端口的偏移（服务器的 `nacos.server.grpc.port.offset`）',
      },
    },
    pushSubscriptions: {
      type: 'whole-number',
      default: 5_000,
      minimum: 0,
      about: {
        en: 'Number of services whose changes the registry pushes; 0: none. With more, changes of more services are seen at once, but the registry needs some memory for each',
        'zh-CN':
          '请求注册中心推送变更的服务数，0 表示不推送；调大后更多服务的变更立即可见，但会占用注册中心的内存',
      },
    },
    longestSilenceSeconds: {
      type: 'whole-number',
      default: 180,
      minimum: 3,
      about: {
        en: 'The same value as on the servers (`nacos.naming.client.expired.time`), which remove a copy that was not renewed for so long. Raising it only here loses copies',
        'zh-CN':
          '与服务器设置一致（`nacos.naming.client.expired.time`）：超过此时间未续约的同步实例会消失；只在此处调大会丢失同步实例',
      },
    },
    copyType: {
      type: 'text',
      words: ['ephemeral', 'per-service', 'persistent'],
      default: 'per-service',
      about: {
        en: 'A service rejects instances of another type than it has. Copies are always ephemeral; or persistent in services that are persistent already; or persistent in all services without ephemeral applications',
        'zh-CN':
          '服务会拒绝与其类型不同的实例。同步实例可以：始终为临时实例；在已是持久化的服务中为持久化实例；在所有没有临时应用的服务中为持久化实例',
      },
    },
    persistentServices: {
      type: 'list',
      default: [],
      about: {
        en: 'Services whose applications register with `ephemeral: false`, so that their copies must be persistent: `orders`, `PROD@@orders` or `db-*`',
        'zh-CN':
          '其应用以 `ephemeral: false` 注册、因而同步实例必须持久化的服务：`orders`、`PROD@@orders` 或 `db-*`',
      },
    },
    ownersWaitMs,
    ...toolOptions,
  },
} as const satisfies KindDescription;

/** One server. If its address has no path, the first calls find it. */
export type NacosAddress = ServerAddress;

export interface NacosSettings extends Omit<SettingsOf<typeof nacos>, 'addresses' | 'tenants'> {
  readonly addresses: readonly NacosAddress[];
  /** Projects to read. Each one is a namespace. */
  readonly projects: readonly string[];
}

const namespaceId = /^[\w-]{1,128}$/;
const idRule = 'use letters, digits, _ and -, 128 at most';

/** Returns the settings. Throws an error with the key, the value and how to correct it. */
export function nacosSettings(options: unknown): NacosSettings {
  const { addresses, tenants = [], ...rest } = readSettings(nacos, options);
  if (!namespaceId.test(rest.namespace)) {
    throw new InvalidSettingError('namespace', `'${rest.namespace}' is no id of one; ${idRule}`, {
      is: 'namespace',
    });
  }
  if (!groupPattern.test(rest.group)) {
    const reason = `'${rest.group}' is no name of a group; use letters, digits, _, -, . and :, 128 at most`;
    throw new InvalidSettingError('group', reason, { is: 'usable', reason });
  }
  const pattern = rest.persistentServices.find((each) => !/^([^*\s]+\*?|\*)$/.test(each));
  if (pattern !== undefined) {
    const reason = `'${pattern}' names no service; write orders, PROD@@orders, or db-* with * only at the end`;
    throw new InvalidSettingError('persistentServices', reason, { is: 'usable', reason });
  }
  const projects = new Set(tenants.flatMap((tenant) => tenant.projects));
  for (const project of projects) {
    if (namespaceId.test(project)) continue;
    throw new InvalidSettingError(
      'tenants',
      `the project '${project}' is no id of a namespace; ${idRule}`,
      { is: 'namespace' },
    );
  }
  return {
    ...rest,
    addresses: addresses.map(addressOf),
    projects: projects.size === 0 ? ['default'] : [...projects],
  };
}

function addressOf(address: string): NacosAddress {
  const url = urlOf(address, 'http://host:8848/nacos');
  const server = serverAt(url);
  if (url.username === '') return server;
  throw new InvalidSettingError(
    'addresses',
    `'${server.shown}' names a user; give it as registry.credentials.account and .password`,
    { is: 'base-url' },
  );
}
