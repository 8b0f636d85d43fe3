// The facts of a site with one peer, for tests to change.

import { createTranslator } from '../../../proto/text/translate.ts';
import type { Reason } from '../../model/reason.ts';
import type { ServiceKey } from '../../model/service.ts';
import type { InstanceRow, KnownService } from '../../sync/types.ts';
import type { Site, WhyFacts } from './facts.ts';
import { readQuestion } from './question.ts';

export const nowMs = 1_700_000_000_000;
export const minutesAgo = (minutes: number): number => nowMs - minutes * 60_000;
export const say = createTranslator('en');

export function key(more: Partial<ServiceKey> = {}): ServiceKey {
  const place = { domain: 'default', project: 'default', environment: '' };
  return { ...place, app: 'shop', name: 'payments', version: '1.0.0', ...more };
}

export function found(
  originCluster: string,
  state: InstanceRow['state'],
  more: {
    readonly reason?: Reason;
    readonly status?: InstanceRow['instance']['status'];
    readonly endpoint?: string;
    readonly key?: Partial<ServiceKey>;
    readonly unreachable?: Reason;
  } = {},
): InstanceRow {
  return {
    key: key(more.key),
    instance: {
      serviceId: 's',
      instanceId: 'i',
      hostName: 'host',
      properties: {},
      version: '',
      healthCheck: undefined,
      dataCenterInfo: undefined,
      status: more.status ?? 'UP',
      endpoints: [more.endpoint ?? 'rest://10.0.0.7:8080'],
    },
    originCluster,
    originServiceId: 's',
    originInstanceId: 'o',
    state,
    stateReason: more.reason,
    leaseUntilMs: undefined,
    expiresAtMs: undefined,
    sinceMs: nowMs,
    unreachable: more.unreachable,
  };
}

export function known(siteName: string, more: Partial<KnownService> = {}): KnownService {
  const here = key(more);
  return {
    ...here,
    cluster: siteName,
    origin: here,
    instances: 2,
    included: true,
    rule: '',
    ...more,
  };
}

export function site(siteName: string, more: Partial<Site> = {}): Site {
  return {
    cluster: siteName,
    link: 'connected',
    linkReason: '',
    sinceMs: minutesAgo(90),
    lastHeardMs: nowMs,
    paused: false,
    isWhole: true,
    originHealth: 'healthy',
    originReason: '',
    withholds: false,
    ...more,
  };
}

export const silent = { link: 'silent', lastHeardMs: minutesAgo(4) } as const;

export function decided(reason: Reason): WhyFacts['decisions'][number] {
  const entry = { action: 'removed', cluster: 'shanghai', service: 'payments', instance: 'i' };
  return { ...entry, timeMs: minutesAgo(60), reason };
}

export function registry(more: Partial<WhyFacts['registry']> = {}): WhyFacts['registry'] {
  return {
    address: 'http://10.0.0.1:30100',
    condition: { state: 'answering' },
    sinceMs: minutesAgo(2),
    ignoresCase: false,
    unreadable: [],
    unreachable: [],
    ...more,
  };
}

export function factsOf(asked: string, more: Partial<WhyFacts> = {}): WhyFacts {
  return {
    question: readQuestion(asked),
    cluster: 'beijing',
    registry: registry(),
    withdrawn: false,
    pausedAll: false,
    pausedThere: [],
    refusedThere: [],
    waiting: 3,
    sites: [site('shanghai')],
    instances: [],
    stateOf: () => undefined,
    traces: new Map(),
    rewritten: undefined,
    services: [],
    decisions: [],
    ...more,
  };
}
