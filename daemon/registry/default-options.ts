// Options that several kinds of registry have in common.

import type { DriverOption } from './option-types.ts';

export const requestTimeoutMs = {
  type: 'number',
  default: 10_000,
  minimum: 1,
  about: {
    en: 'Time limit of one read or write. With a higher one, a dead server is noticed later',
    'zh-CN': '单次读写的时限；调大后会更晚发现失效的服务器',
  },
} as const satisfies DriverOption;

export const writeConnections = {
  type: 'whole-number',
  default: 64,
  minimum: 1,
  about: {
    en: 'Counted per address. With fewer, writing is slower',
    'zh-CN': '按每个地址计；调小后写入变慢',
  },
} as const satisfies DriverOption;

export const ownersWaitMs = {
  type: 'number',
  default: 120_000,
  minimum: 1,
  about: {
    en: 'How long applications have to register again after the registry was empty',
    'zh-CN': '注册中心被清空后，留给应用恢复注册的时间',
  },
} as const satisfies DriverOption;

export const fullReadMs = {
  type: 'number',
  default: 300_000,
  minimum: 1,
  about: {
    en: 'Time between two full readings, besides those after a detected gap',
    'zh-CN': '两次完整读取的间隔（发现缺口时另外读取）',
  },
} as const satisfies DriverOption;

export const auditMs = {
  type: 'number',
  default: 45_000,
  minimum: 1,
  about: {
    en: 'Time between two checks of the server’s state',
    'zh-CN': '两次检查服务器状态的间隔',
  },
} as const satisfies DriverOption;

/** For the kinds that other sync tools write to. */
export const toolOptions = {
  exportCopiesOf: {
    type: 'list',
    words: ['polaris-sync', 'consul-k8s'],
    onlyWords: true,
    default: [],
    about: {
      en: 'Tools whose copies are exported like applications (polaris-sync, consul-k8s). Name one only if no other site exports the originals',
      'zh-CN':
        '其副本按应用实例导出的工具（polaris-sync、consul-k8s）；仅当没有其他站点导出原实例时才设置',
    },
  },
  overlapTools: {
    type: 'boolean',
    default: false,
    about: {
      en: 'Write a copy although another sync tool provides its address. Set it shortly before you stop that tool, so that consumers have no gap',
      'zh-CN':
        '即使其他同步工具已提供同一地址，也写入同步实例；请在停止该工具前设置，以免消费者出现空档',
    },
  },
} as const satisfies Record<string, DriverOption>;
