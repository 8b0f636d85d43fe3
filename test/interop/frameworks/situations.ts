// The situations in the life of a copy, in the order in which a running caller goes through them. Each one describes a
// whole state, so any of them can also run alone.

import type { Localized } from '../../../build/references/markdown.ts';
import { app, type Build } from './framework.ts';

export interface Situation {
  readonly title: Localized;
  /** Set if no call is meant to arrive at the other site. With `beside`, only if there is a local instance. */
  readonly unused?: true | 'beside';
  /** Distinguishes services that callers have never seen before. */
  readonly prefix?: string;
  /** The providers at the other site. By default, they run the first build. */
  readonly provider?: 'out-of-service' | 'killed';
  readonly build?: Build;
  /** Their services are deleted at a ServiceCenter before the build starts. */
  readonly replacesContract?: true;
  /** The local instance has this build, and starts only when the copies are in use. */
  readonly localBuild?: Build;
  /** The effects of an import rule here, and of an export rule there. */
  readonly import?: Readonly<Record<string, unknown>>;
  readonly export?: Readonly<Record<string, unknown>>;
  /** What the import rule adds to the names of the copies. */
  readonly suffix?: string;
  /** Where the import rule's `endpoints` point. */
  readonly address?: 'gateway' | 'nowhere';
  /** The other site's syncer does not answer. */
  readonly silent?: true;
  /** The other site changes its registry. There is no way back. */
  readonly move?: 'started' | 'finished';
}

export const firstBuild: Build = { version: '1.0.0', contract: 'first' };
const changedBuild: Build = { version: '1.0.0', contract: 'extended' };
const nextVersion: Build = { version: '1.1.0', contract: 'extended' };
const throughPool = { import: { via: 'pool' }, export: { calls: true } };

function situation(en: string, chinese: string, state: Omit<Situation, 'title'> = {}): Situation {
  return { title: { en, 'zh-CN': chinese }, ...state };
}

export const situations = {
  appears: situation('the copy appears', '副本出现'),
  'out-of-service': situation('its provider goes out of service', '提供者停止服务', {
    provider: 'out-of-service',
    unused: true,
  }),
  returns: situation('its provider returns', '提供者恢复服务'),
  // Not right after a silence: what is missing then has no proof of its end, and waits for an operator.
  killed: situation('its provider is killed', '提供者被强制终止', {
    provider: 'killed',
    unused: true,
  }),
  restarts: situation('its provider restarts', '提供者重启'),

  excluded: situation('an import rule excludes it', '导入规则将其排除', {
    import: { action: 'exclude' },
    unused: true,
  }),
  reserve: situation('rule: `reserve`', '规则：`reserve`', {
    import: { reserve: 1 },
    unused: 'beside',
  }),
  rewritten: situation('rule: `endpoints` and `merge`', '规则：`endpoints` 和 `merge`', {
    address: 'gateway',
    import: { merge: true },
  }),
  withheld: situation('an export rule withholds it', '导出规则不再提供它', {
    export: { to: ['elsewhere'] },
    unused: true,
  }),
  'other-version': situation('rule: `rename` of the version', '规则：`rename` 版本', {
    import: { rename: { version: '0.9.0' } },
  }),
  'other-name': situation('rule: `rename` of the service', '规则：`rename` 服务', {
    suffix: '-far',
    unused: 'beside',
  }),
  marked: situation('rule: `unreachable: mark`', '规则：`unreachable: mark`', {
    address: 'nowhere',
    import: { unreachable: 'mark' },
    unused: true,
  }),

  'pool-requested': situation(
    'calls through the pool are not allowed yet',
    '经集群池的调用尚未获准',
    { import: throughPool.import, unused: true },
  ),
  'pool-down': situation('the path through the pool is down', '经集群池的路径中断', {
    ...throughPool,
    silent: true,
    unused: true,
  }),
  'pool-allowed': situation('it is called through the pool', '经集群池调用', throughPool),
  'pool-ended': situation('it is called directly again', '恢复直接调用'),
  quarantined: situation('rule: `absence: quarantine`', '规则：`absence: quarantine`', {
    import: { absence: 'quarantine 1h' },
    silent: true,
    unused: true,
  }),

  'new-contract': situation('a new contract in the same version', '版本不变，契约更新', {
    build: changedBuild,
    replacesContract: true,
  }),
  'new-version': situation('a new version', '新版本', { build: nextVersion }),
  'dead-version': situation('a new version that cannot be reached', '新版本不可达', {
    build: { ...nextVersion, version: '1.2.0' },
    address: 'nowhere',
    unused: true,
  }),
  'own-build': situation('a changed build starts beside the copy', '在副本旁启动修改过的构建', {
    prefix: 'draft',
    localBuild: changedBuild,
  }),

  moves: situation('its service moves to another registry', '服务迁移到另一个注册中心', {
    prefix: 'moving',
    move: 'started',
  }),
  moved: situation('the move is finished', '迁移完成', { prefix: 'moving', move: 'finished' }),
  'no-contract': situation(
    'a Spring Cloud service from a Consul',
    '来自 Consul 的 Spring Cloud 服务',
    { prefix: 'plain', move: 'finished', import: { rename: { app } } },
  ),
};

export type SituationName = keyof typeof situations;
export const situationNames = Object.keys(situations) as SituationName[];
