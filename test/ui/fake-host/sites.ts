// The clusters of each scenario, before any figure is worked out.

import type { Scenario } from './scenario.ts';

export interface Site {
  readonly name: string;
  readonly registryKind: string;
  readonly replicas: readonly { readonly node: string; readonly status: 'alive' | 'failed' }[];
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
  readonly relay?: string;
  /** Behind `relay`. */
  readonly secondRelay?: string;
  readonly dialsOut?: boolean;
  /** It is only in the member list. */
  readonly isUnheard?: boolean;
  /** Why the state of its registry is unknown, as it reports. */
  readonly originReason?: string;
  /** An endpoint of its copies that only exists in its own network. */
  readonly privateEndpoint?: string;
  /** It is paused when the scenario begins. */
  readonly isPaused?: boolean;
}

export const ownSiteName = 'beijing';

export function ownKindOf(scenario: Scenario): string {
  return scenario.startsWith('move') ? 'eureka' : 'servicecenter';
}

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

const withKind = (registryKind: string, site: Site): Site => ({ ...site, registryKind });

const silent = (site: Site, forSeconds: number): Site => ({
  ...site,
  link: 'silent',
  forSeconds,
  replicas: site.replicas.map(({ node }) => ({ node, status: 'failed' })),
});

/** Where a move leads. */
export const newSite = withKind('nacos', well('beijing-2', 193, 12));
const frankfurt = withKind('kubernetes', well('frankfurt', 156, 238, 3));
const guangzhou = withKind('eureka', well('guangzhou', 214, 112));
const holding = { ...guangzhou, held: 180 };
const shanghai = withKind('nacos', well('shanghai', 638, 84, 3));
const shenzhen = withKind('nacos', well('shenzhen', 271, 95, 3));
const singapore = silent(withKind('kubernetes', well('singapore', 133, 140, 3)), 252);
const behindShanghai = [
  withKind('zookeeper', well('plant-wuxi', 46, 131)),
  withKind('consul', well('port-ningbo', 28, 149)),
].map((site) => ({ ...site, relay: 'shanghai' }));

function store(number: number): Site {
  const site = {
    ...well(`store-${String(number).padStart(3, '0')}`, 4, 120 + ((number * 37) % 400)),
    relay: number <= 96 ? 'shanghai' : 'shenzhen',
  };
  if (number === 32) return silent(site, 1_560);
  return number === 71 ? { ...site, originReason: 'unreachable: connection refused' } : site;
}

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
        { ...well('lab-1', 40, 31), held: 12, dialsOut: true },
        {
          ...well('chengdu-factory-floor-3', 0, 0),
          link: 'connecting',
          reason: 'connect ECONNREFUSED 10.9.0.4:30191',
          forSeconds: 312,
          medianMs: undefined,
        },
      ];
    case 'move':
      return [newSite];
    case 'move-ready':
      return [{ ...newSite, instances: 12 }];
    case 'cut-off':
      return [silent(shanghai, 86_400)];
    case 'sites-1':
      return [shanghai];
    case 'sites-5':
      return [frankfurt, guangzhou, shanghai, ...behindShanghai];
    case 'sites-14':
      return [
        ...[frankfurt, holding, shanghai, ...behindShanghai, singapore, shenzhen],
        { ...well('lab-1', 12, 53), isPaused: true },
        well('chengdu', 188, 88, 3),
        withKind('nacos', well('hangzhou', 204, 76, 3)),
        withKind('eureka', well('nanjing', 97, 104)),
        withKind('consul', well('partner-a', 24, 121)),
        withKind('kubernetes', well('sao-paulo', 86, 372)),
        well('xian', 134, 81),
      ];
    case 'sites-180':
      return [
        ...[holding, singapore, shanghai, shenzhen],
        ...Array.from({ length: 8 }, (_, at) => well(`region-${at + 1}`, 30, 70 + at)),
        ...Array.from({ length: 168 }, (_, at) => store(at + 1)),
      ];
    case 'calls':
    case 'edge':
      return [
        shanghai,
        { ...shenzhen, relay: 'shanghai' },
        {
          ...well('lab-1', 12, 153),
          relay: 'shanghai',
          dialsOut: true,
          privateEndpoint: 'rest://192.168.1.7:8080',
        },
        {
          ...well('plant-wuxi', 46, 190),
          relay: 'shanghai',
          secondRelay: 'shenzhen',
          dialsOut: true,
        },
        {
          ...well('store-007', 0, 0, 0),
          link: 'connecting',
          forSeconds: 7_320,
          medianMs: undefined,
          isUnheard: true,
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

/** Three syncers run at our own site in the scenarios of larger pools. */
export function hasReplicas(scenario: Scenario): boolean {
  return ['sites-5', 'sites-14', 'sites-180'].includes(scenario);
}

/** Instances that applications have registered here. */
export function nativeCount(scenario: Scenario): number {
  if (scenario === 'empty') return 0;
  if (scenario.startsWith('sites-')) return 412;
  return scenario === 'instances-20000' ? 3_000 : 120;
}
