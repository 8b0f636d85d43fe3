// Every meaning or default that has changed since a release, and the compatibility level at which it changes. A site has
// the behaviour of the version that its setting `compatibility` names. Code asks `hasChange`, and never compares versions.

import type { Locale } from './text/translate.ts';

/** The key in the configuration. */
export const levelKey = 'compatibility';
/** The key that sets the level of an empty data directory only. */
export const initialLevelKey = 'initialCompatibility';

/** The oldest first. */
export const levels = ['0.1.0', '0.2.0', '0.3.0', '0.4.0', '0.5.0'] as const;
export type Level = (typeof levels)[number];

/** For a site that a person sets up in the window, and for the demo. */
export const newestLevel: Level = '0.5.0';
/** What `setup`, SYNCER_INVITATION and the manifests give a new site. Scripts rely on it, so it never changes. */
export const setupLevel: Level = '0.4.0';
/** What `import` and `move start` write for a new site. Scripts rely on their result, so it never changes. */
export const generatedLevel: Level = '0.3.0';
/** The level of a site without the setting, unless 0.1.0 was the last to use its data. It never changes. */
export const defaultLevel: Level = '0.2.0';

export interface Change {
  readonly since: Level;
  /** What is different from that level on, for the operator. */
  readonly about: Readonly<Record<Locale, string>>;
  /** The defaults below that level, by key. They need no code of their own. */
  readonly formerDefaults?: Readonly<Record<string, unknown>>;
  /** The lines that `npm run interface` reports because of this change, and then accepts. */
  readonly replaces?: readonly string[];
}

export const changes = {
  'dubbo-interface-rules': {
    since: '0.2.0',
    about: {
      en: 'Rules also match a Dubbo service by its interface, so a pattern such as *Api can include or exclude more.',
      'zh-CN': '规则也会按接口名匹配 Dubbo 服务，因此 *Api 这类模式可能包含或排除更多服务。',
    },
  },
  'address-all-endpoints': {
    since: '0.2.0',
    about: {
      en: 'A rule that includes by address needs all endpoints of an instance to match, not just one. Host names match in any case.',
      'zh-CN': '按地址包含的规则要求实例的所有端点都匹配，而不只是其中一个。主机名不区分大小写。',
    },
  },
  'rename-dubbo-group': {
    since: '0.2.0',
    about: {
      en: 'A rule that renames the app of a Dubbo service also sets its group at a Nacos, so its copies leave DEFAULT_GROUP.',
      'zh-CN':
        '重命名 Dubbo 服务所属应用的规则也会设置它在 Nacos 中的分组，因此其同步实例会离开 DEFAULT_GROUP。',
    },
  },
  'skip-tool-copies': {
    since: '0.2.0',
    about: {
      en: 'Copies that polaris-sync or consul-k8s wrote are not exported, and an address that another sync tool provides gets no second copy.',
      'zh-CN':
        '不再导出 polaris-sync 或 consul-k8s 写入的副本；其他同步工具已提供的地址不再写入第二份。',
    },
    formerDefaults: {
      'registry.options.exportCopiesOf': ['polaris-sync', 'consul-k8s'],
      'registry.options.overlapTools': true,
    },
  },
  'dubbo-default-group': {
    since: '0.2.0',
    about: {
      en: 'At a ZooKeeper, Dubbo providers with only default.version or default.group get that version and group. That can change their name, and so which rules match.',
      'zh-CN':
        '在 ZooKeeper 中，只有 default.version 或 default.group 的 Dubbo 提供者会获得该版本和分组。这可能改变其名称，从而改变匹配的规则。',
    },
    formerDefaults: { 'registry.options.dubboDefaults': false },
  },
  'members-relay': {
    since: '0.2.0',
    about: {
      en: 'In a closed pool, this site is a relay, and uses relays and HTTP proxies, so a firewall between two members no longer keeps their instances apart.',
      'zh-CN':
        '在封闭的池中，本站点会充当中继，并使用中继和 HTTP 代理，因此两个成员之间的防火墙不再能隔开各自的实例。',
    },
    formerDefaults: { 'peers.relay': false },
  },
  'go-syncer-exchange': {
    since: '0.2.0',
    about: {
      en: 'Instances cross to and from the Go syncers of an open pool.',
      'zh-CN': '与开放的池中的 Go 同步器双向同步实例。',
    },
  },
  'sign-in-matching': {
    since: '0.2.0',
    about: {
      en: 'Sign-in by e-mail address needs the provider to mark it as verified, and its lists match more: roles in the access token, Keycloak’s group paths, and addresses in any case.',
      'zh-CN':
        '按邮箱地址登录时要求提供方标明其已验证，且名单匹配的范围更大：访问令牌中的角色、Keycloak 的组路径，以及不区分大小写的地址。',
    },
    formerDefaults: { 'ui.signIn.trustEmail': true },
  },
  'advertise-routed-address': {
    since: '0.2.0',
    about: {
      en: 'A machine with several private addresses advertises the one in the subnet of a join address, or else that of its default route, and no longer that of a virtual adapter.',
      'zh-CN':
        '有多个私有地址的机器会通告与加入地址同一子网的地址，否则通告默认路由所用的地址，且不再通告虚拟网卡的地址。',
    },
  },
  'capital-names': {
    since: '0.3.0',
    about: {
      en: 'A Eureka application that is named in capitals also gets copies under that spelling, if this registry tells upper from lower case.',
      'zh-CN': '如果本注册中心区分大小写，名称全为大写的 Eureka 应用还会以该写法获得同步实例。',
    },
  },
  'further-addresses': {
    since: '0.3.0',
    about: {
      en: 'Consul’s tagged addresses, Kratos’ HTTP port and Eureka’s secure health URL are exported, and rules also rewrite addresses in metadata. A copy with a missing or outdated port counts as different.',
      'zh-CN':
        '导出 Consul 的 tagged addresses、Kratos 的 HTTP 端口和 Eureka 的安全健康检查 URL，规则也会改写元数据中的地址。端口缺失或过时的同步实例算作差异。',
    },
  },
  'return-at-address': {
    since: '0.3.0',
    about: {
      en: 'If a lost instance registers again at its address with a new id, its old copy is removed without a wait or an approval.',
      'zh-CN': '丢失的实例以新 ID 在原地址重新注册后，其旧的同步实例会被移除，无需等待或确认。',
    },
  },
  'nacos-stalls': {
    since: '0.3.0',
    about: {
      en: 'If a server of a Nacos cluster is silent for less than five seconds, instances that have left meanwhile are removed without waiting for their lease.',
      'zh-CN':
        'Nacos 集群中的某台服务器无响应不足五秒时，其间下线的实例会被移除，无需等待其租约到期。',
    },
  },
  'eureka-list-polls': {
    since: '0.3.0',
    about: {
      en: 'Under heavy churn, changes at a Eureka are read sooner. An instance that expires just after many have left may keep its copies for one more lease.',
      'zh-CN':
        '变更非常频繁时，更快读取 Eureka 的变更。紧随大量实例下线之后过期的实例，其同步实例可能多保留一个租约期。',
    },
  },
  'desktop-uses-service': {
    since: '0.2.0',
    about: {
      en: 'From its next start, the desktop program uses the system service, if one is enabled, in place of its own syncer. Settings and state are not migrated.',
      'zh-CN':
        '从下次启动起，如果启用了系统服务，桌面程序会使用它而不是自己的同步器。设置和状态不会迁移。',
    },
  },
  'strict-health': {
    since: '0.3.0',
    about: {
      en: 'Webhooks, metrics, status --check and status --json also warn of services with no healthy instance, sites that stay stopped, and copies that no consumer can see. Scripts get the same status and impact as the window, also at a follower.',
      'zh-CN':
        'Webhook、指标、status --check 和 status --json 也会对无可用实例的服务、持续停止的站点以及消费者看不到的同步实例发出警告。脚本得到的 status 和 impact 与窗口一致，在从节点上也是如此。',
    },
    formerDefaults: { 'notify.strict': false },
  },
  'down-at-servicecenter': {
    since: '0.4.0',
    about: {
      en: 'At a ServiceCenter, the copy of an instance that is OUTOFSERVICE or STARTING is DOWN, because some frameworks fail on these words or call such instances.',
      'zh-CN':
        '在 ServiceCenter 中，状态为 OUTOFSERVICE 或 STARTING 的实例，其同步实例为 DOWN，因为有些框架无法识别这些状态，或仍会调用这类实例。',
    },
  },
  'public-key-ids': {
    since: '0.4.0',
    about: {
      en: 'At a ServiceCenter, the copy of a java-chassis instance with a public key has the id of its original, so that public key authentication works between sites.',
      'zh-CN':
        '在 ServiceCenter 中，带公钥的 java-chassis 实例，其同步实例沿用原实例的 ID，使公钥认证可以跨站点使用。',
    },
  },
  'chassis-version': {
    since: '0.4.0',
    about: {
      en: 'At a Nacos, a java-chassis 3 service has the version in its scb-version, and no longer 0.0.1. That can change which rules match.',
      'zh-CN':
        '在 Nacos 中，java-chassis 3 服务的版本取自 scb-version，而不再是 0.0.1。这可能改变匹配的规则。',
    },
  },
  'few-call-ports': {
    since: '0.4.0',
    about: {
      en: 'A shortage of ports for calls through the pool is a warning, and no longer a note.',
      'zh-CN': '经集群池调用的端口即将用尽时会发出警告，而不再只是提示。',
    },
  },
  'ended-services': {
    since: '0.4.0',
    about: {
      en: 'A service that has had no instances for seven days is no longer reported, even if nobody dismisses it.',
      'zh-CN': '连续七天没有实例的服务不再报告，无需人工忽略。',
    },
  },
  'history-retention': {
    since: '0.4.0',
    about: {
      en: 'Routine activity and incidents of single services are deleted after 28 days, and not only when the history is full.',
      'zh-CN': '单个服务的常规活动和事件在 28 天后删除，而不只是在历史记录已满时删除。',
    },
  },
  'pool-before-own-ca': {
    since: '0.4.0',
    about: {
      en: 'A member of a closed pool that changed to its own CA (tls.ca) before version 0.4.0 returns to that pool, and loses the sites outside it.',
      'zh-CN':
        '在 0.4.0 版之前改用自有 CA（tls.ca）的封闭集群池成员会回到该集群池，并与池外的站点断开。',
    },
  },
  'unstable-leader': {
    since: '0.4.0',
    about: {
      en: 'A leader that keeps changing is a warning, also for webhooks, metrics and status --check.',
      'zh-CN': '主节点频繁切换时会发出警告，Webhook、指标和 status --check 也会报告。',
    },
  },
  'unattended-fails': {
    since: '0.5.0',
    about: {
      en: 'Without a terminal and --yes, a command that would ask prints its plan, does nothing, and ends with 1. That includes expel, rename, config apply, and a config set that makes services visible.',
      'zh-CN':
        '没有终端且未加 --yes 时，需要确认的命令只输出计划，不做任何更改，并以 1 退出。expel、rename、config apply，以及会使服务可见的 config set 也是如此。',
    },
  },
  'single-etcd-warns': {
    since: '0.5.0',
    about: {
      en: 'A single syncer with --etcd-addr warns if it cannot store its mapping there, which fails status --check and is sent to webhooks.',
      'zh-CN':
        '设置了 --etcd-addr 的单个同步器无法在其中保存映射时会发出警告，这会使 status --check 失败，并发送到 Webhook。',
    },
  },
  'previous-logs': {
    since: '0.5.0',
    about: {
      en: 'The log is also written to the data directory, and syncer logs includes the previous run, even after a crash.',
      'zh-CN': '日志也会写入数据目录，syncer logs 会包含上一次运行的日志，崩溃之后也是如此。',
    },
    formerDefaults: { 'log.file': false },
  },
} as const satisfies Readonly<Record<string, Change>>;

export type ChangeName = keyof typeof changes;
const changeNames = Object.keys(changes) as readonly ChangeName[];

export function isLevel(value: unknown): value is Level {
  return levels.includes(value as Level);
}

export function lowerLevel(one: Level, other: Level): Level {
  return levels.indexOf(one) < levels.indexOf(other) ? one : other;
}

/** Whether a site at this level has the changed behaviour. */
export function hasChange(_level: Level | undefined, name: ChangeName): boolean {
  return levels.indexOf(newestLevel) >= levels.indexOf(changes[name].since);
}

/** Returns the changes that one of the two levels has and the other has not. */
export function changesBetween(one: Level, other: Level): readonly ChangeName[] {
  return changeNames.filter((name) => hasChange(one, name) !== hasChange(other, name));
}

/** Returns the defaults that differ from today's at this level, by key. */
export function formerDefaults(level: Level): ReadonlyMap<string, unknown> {
  const missing = changeNames.filter((name) => !hasChange(level, name));
  // If a default has changed twice, the earlier change knows what it was at this level.
  return new Map(
    missing
      .toReversed()
      .flatMap((name) => Object.entries((changes[name] as Change).formerDefaults ?? {})),
  );
}

/** Whether a member's version is older than 0.4.0, and so knows neither renames nor workstations. */
export function isBefore040({ version }: { readonly version?: string }): boolean {
  return version === undefined || /^0\.[0-3]\./.test(version);
}
