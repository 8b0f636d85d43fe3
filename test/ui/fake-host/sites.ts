// The clusters of each scenario, before any figure is worked out.

import type { Scenario } from './scenario.ts';

export interface Site {
  readonly name: string;
  readonly registryKind: string;
  readonly replicas: readonly { readonly node: string; readonly status: string }[];
  readonly link: 'connected' | 'connecting' | 'silent' | 'left';
  readonly reason: string;
  /** How long its link has been in that state, seconds. */
  readonly forSeconds: number;
  readonly instances: number;
  readonly held: number;
  readonly pending: number;
  readonly medianMs: number | undefined;
  /** Instances of each of its services. */
  readonly perService?: number;
}

export const ownCluster = 'beijing';

/** Labs have a Eureka, all others a ServiceCenter. */
const well = (name: string, instances: number, medianMs: number, replicas = 1): Site => ({
  name,
  registryKind: name.startsWith('lab') ? 'eureka' : 'servicecenter',
  replicas: Array.from({ length: replicas }, (_, at) => ({
    node: `${name}-${at + 1}`,
    status: 'alive',
  })),
  link: 'connected',
  reason: '',
  forSeconds: 7_260,
  instances,
  held: 0,
  pending: 0,
  medianMs,
});

/** Returns the peers of a scenario; the own cluster is not among them. */
export function sitesOf(scenario: Scenario): readonly Site[] {
  switch (scenario) {
    case 'empty':
      return [];
    case 'wiped':
    case 'calm':
      return [well('shanghai', 214, 84, 3), well('lab-1', 18, 91)];
    case 'loaded':
    case 'error':
      return [
        well('shanghai', 214, 84, 3),
        {
          ...well('guangzhou', 96, 112),
          link: 'silent',
          forSeconds: 41,
          medianMs: 97,
          replicas: [{ node: 'guangzhou-1', status: 'failed' }],
        },
        { ...well('lab-1', 40, 31), held: 12 },
        {
          ...well('chengdu-factory-floor-3', 0, 0),
          link: 'connecting',
          reason: 'connect ECONNREFUSED 10.9.0.4:30191',
          forSeconds: 312,
          medianMs: undefined,
        },
      ];
    case 'clusters-50':
      return Array.from({ length: 49 }, (_, at) => {
        const site = well(`site-${String(at + 1).padStart(2, '0')}`, 8 + ((at * 7) % 40), 40 + at);
        if (at === 11) return { ...site, link: 'silent', forSeconds: 75 };
        if (at === 30) return { ...site, link: 'connecting', forSeconds: 12, medianMs: undefined };
        return site;
      });
    case 'crowded':
      return Array.from({ length: 39 }, (_, at) => crowdedSite(at));
    case 'instances-20000':
      return [well('shanghai', 12_000, 140, 3), well('guangzhou', 5_000, 152, 3)];
  }
}

/** Half of the names begin alike, as names by region and building do. */
function crowdedSite(at: number): Site {
  const number = String(at + 1).padStart(2, '0');
  const name =
    at % 2 === 0
      ? `华东大区生产环境上海浦东数据中心-${number}`
      : `factory-network-north-hall-${number}`;
  if (at === 0) return { ...well(name, 5_000, 40, 3), perService: 1 };
  const site = well(name, 20 + at, 40 + at, 1 + (at % 3));
  if (at === 4 || at === 5) return { ...site, link: 'silent', forSeconds: 75 };
  if (at === 6) return { ...site, held: 14 };
  if (at === 7) {
    const reason = 'connect ECONNREFUSED 10.9.0.4:30191';
    return { ...site, link: 'connecting', reason, forSeconds: 312, medianMs: undefined };
  }
  return site;
}

/** Instances that applications have registered here. */
export function nativeCount(scenario: Scenario): number {
  if (scenario === 'empty') return 0;
  return scenario === 'instances-20000' ? 3_000 : 120;
}
