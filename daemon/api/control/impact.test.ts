import { describe, expect, it } from 'vitest';
import { directoryWith } from '../../mesh/directory/directory.fixture.ts';
import type { OpenLink } from '../../mesh/directory/types.ts';
import type { InstanceRow, SyncStatus } from '../../sync/types.ts';
import { assessImpact, type ImpactSources } from './impact.ts';
import { instanceRow, peerStatus, syncStatus } from './samples.fixture.ts';

/** `orders@1 shanghai`, then optionally the state of the copy or `DOWN`. */
function row(text: string): InstanceRow {
  const [service = '', originCluster = '', mark] = text.split(' ');
  const [name = '', version = '1'] = service.split('@');
  const base = instanceRow(0);
  const usual = originCluster === 'beijing' ? 'native' : 'in-sync';
  return {
    ...base,
    key: { ...base.key, name, version },
    instance: { ...base.instance, serviceId: service, status: mark === 'DOWN' ? 'DOWN' : 'UP' },
    originCluster,
    state: mark === undefined || mark === 'DOWN' ? usual : (mark as InstanceRow['state']),
  };
}

function sourcesOf(rows: readonly string[], status: Partial<SyncStatus> = {}): ImpactSources {
  const peers = [
    ...['shanghai', 'wuxi', 'edge'].map((site) => peerStatus({ cluster: site })),
    peerStatus({ cluster: 'silent', link: 'silent' }),
  ];
  return {
    engine: {
      status: () => syncStatus({ cluster: 'beijing', peers, ...status }),
      instances: () => rows.map(row),
      services: () => [],
    },
    sites: directoryWith({ imports: [{ cluster: 'edge', relay: 'shanghai', via: 'pull' }] })
      .directory,
    consumersOf: undefined,
  };
}

const ask = (sources: ImpactSources, site = 'shanghai', limit = 0) =>
  assessImpact(
    sources,
    { cluster: site, limit },
    { signal: new AbortController().signal, inTurn: async (work) => work() },
  );

describe('if shanghai fails', () => {
  it('what is reached only through it is listed, also if it has no service itself', async () => {
    const { services } = await ask(sourcesOf(['camera edge', 'orders edge', 'orders wuxi']));
    expect(services).toMatchObject([
      { name: 'camera', outcome: 'uncertain', remainingAt: ['edge'] },
    ]);
  });

  it('a copy counts although the registry has refused a change of it', async () => {
    const sources = sourcesOf([]);
    const refused = { ...row('orders shanghai left-out'), view: { differences: [] } as never };
    const engine = { ...sources.engine, instances: () => [refused] };
    expect(await ask({ ...sources, engine })).toMatchObject({ lost: 1 });
  });

  it('an edge lists what is behind it, also of a site that has been away since its start', async () => {
    const uplink = { site: 'shanghai', direction: 'out' } as OpenLink;
    const links = { dialsOut: true, links: [uplink], sites: new Map(), failures: [] };
    const { directory } = directoryWith({ admitted: ['shanghai', 'silent'], links });
    const { services } = await ask({ ...sourcesOf(['camera silent kept']), sites: directory });
    expect(services).toMatchObject([{ name: 'camera', outcome: 'uncertain' }]);
  });

  it.each([
    ['nothing else', [], 'lost'],
    ['an instance here', ['orders beijing'], undefined],
    ['a copy from another site', ['orders wuxi'], undefined],
    ['an instance that is down', ['orders beijing DOWN'], 'lost'],
    ['an instance that a rule leaves out', ['orders wuxi left-out'], 'lost'],
    ['a quarantined copy', ['orders silent quarantined'], 'lost'],
    ['a copy from a silent site', ['orders silent kept'], 'uncertain'],
    ['a copy whose removal is held', ['orders wuxi held'], 'uncertain'],
    ['a copy that comes through shanghai', ['orders edge'], 'uncertain'],
    ['another version', ['orders@2 wuxi'], 'version-lost'],
    ['a name in another case', ['ORDERS wuxi'], 'lost'],
  ])('a service that has %s', async (_, others, outcome) => {
    const impact = await ask(sourcesOf(['orders shanghai', ...others]));
    expect(impact.services[0]?.outcome).toBe(outcome);
    expect(impact.unaffected).toBe(outcome === undefined ? 1 : 0);
  });

  it('names that differ in case are one service where the registry ignores case', async () => {
    const impact = await ask(sourcesOf(['orders shanghai', 'ORDERS wuxi'], { ignoresCase: true }));
    expect(impact.services).toEqual([]);
  });

  it('the worst comes first, and the counts include what is not listed', async () => {
    const rows = ['a shanghai', 'a@2 wuxi', 'b shanghai', 'c shanghai', 'c shanghai', 'd wuxi'];
    const impact = await ask(sourcesOf(rows), 'shanghai', 2);
    expect(impact.services.map(({ name }) => name)).toEqual(['c', 'b']);
    expect(impact).toMatchObject({ lost: 2, versionsLost: 1, uncertain: 0, unaffected: 0 });
  });

  it('callers are unknown unless the registry tells about every version', async () => {
    const impact = await ask({
      ...sourcesOf(['a@1 shanghai', 'a@2 shanghai', 'b shanghai', 'c shanghai']),
      consumersOf: async ({ serviceId }) =>
        ({
          'a@1': [{ name: 'cart' }],
          b: [{ name: 'cart' }],
          c: [{ name: 'x', serviceId: 'ended' }],
        })[serviceId],
    });
    expect(impact.services.map(({ callers }) => callers?.names)).toEqual([['cart'], undefined, []]);
  });

  it('a called service comes first, also from beyond the limit', async () => {
    const consumersOf: ImpactSources['consumersOf'] = async ({ serviceId }) =>
      serviceId === 'stock' ? [{ name: 'cart' }] : [];
    const sources = { ...sourcesOf(['a shanghai', 'a shanghai', 'stock shanghai']), consumersOf };
    expect((await ask(sources, 'shanghai', 1)).services).toMatchObject([{ name: 'stock' }]);
  });

  it('the answer is not current while the registry is unknown', async () => {
    const condition = { state: 'unknown', reason: 'unreachable', detail: '' } as const;
    expect((await ask(sourcesOf([], { condition }))).current).toBe(false);
  });
});

it('for this site, an instance that a rule leaves out still runs elsewhere', async () => {
  const impact = await ask(sourcesOf(['a beijing', 'a wuxi left-out', 'b beijing']), 'beijing');
  expect(impact.services.map(({ name }) => name)).toEqual(['b']);
});

it('rejects an unknown site', async () => {
  await expect(ask(sourcesOf([]), 'shangai')).rejects.toMatchObject({ code: 'request.not-found' });
});

it('still lists the services of a silent site whose copies are out of service', async () => {
  const sources = sourcesOf(['orders silent quarantined']);
  expect(await ask(sources, 'silent')).toMatchObject({ lost: 1 });
});
