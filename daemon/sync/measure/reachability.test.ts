import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { Prober, type ProbeResult } from '../peers/prober.ts';
import type { ProbedCopy } from '../plan/desired.ts';
import type { ServicePlan } from '../plan/plan.ts';
import { Reachability } from './reachability.ts';

/** Sites with one service each, whose copies are at these endpoints; their ids are the endpoints. */
function setUp(sites: Record<string, readonly string[]>, answers: Record<string, ProbeResult>) {
  const clock = new VirtualClock();
  const asked: { readonly at: string; readonly ms: number }[] = [];
  const changed: string[] = [];

  /** The registrations of the copies. */
  const sources: Record<string, object> = {};
  const prober = new Prober(clock, {
    async connect({ host, port }) {
      asked.push({ at: `${host}:${port}`, ms: clock.monotonicMs() });
      return answers[`${host}:${port}`] ?? 'open';
    },
  });
  const chooseTargets = vi.spyOn(prober, 'chooseTargets');
  onTestFinished(() => prober.stop());
  const reachability = new Reachability({
    clock,
    prober,
    clusters: () => Object.keys(sites),
    servicesOf: (site) => [site],
    planOf: (site) => {
      const unchanged = (sites[site] ?? []).map((copyId) => {
        const contribution = { peer: { cluster: site } };
        return { contribution, ...copyOf(copyId, sources[copyId]) };
      });
      return { unchanged, desired: { leftOut: [] } } as unknown as ServicePlan;
    },
    isLeader: () => true,
    changed: (keyText) => void changed.push(keyText),
  });
  reachability.start();
  return { clock, reachability, asked, chooseTargets, changed, answers, sites, sources };
}

const hourMs = 3_600_000;
const registered = {};
const copyOf = (copyId: string, source: object = registered): ProbedCopy => {
  return { copyId, endpoints: [`rest://${copyId}`], source: source as ProbedCopy['source'] };
};
const reasonOf = (reachability: Reachability, at: string) =>
  reachability.findingOf(copyOf(at))?.reason;
const proofOf = (reachability: Reachability, at: string) => reachability.provenOf(copyOf(at));

describe('trying whether copies can be called', () => {
  it('tries one copy at a time, site by site, each once an hour, and no forbidden address', async () => {
    const { clock, asked, reachability } = setUp(
      {
        a: ['10.0.0.1:80', '10.0.0.2:80', '127.0.0.1:80', '169.254.169.254:80'],
        b: ['10.9.0.1:80'],
      },
      {},
    );
    await clock.advanceAsync(hourMs);
    expect(asked.map(({ at }) => at).sort()).toEqual(['10.0.0.1:80', '10.0.0.2:80', '10.9.0.1:80']);
    expect(asked.slice(0, 2).map(({ at }) => at)).toContain('10.9.0.1:80');
    expect(asked.every(({ ms }, index) => ms - (asked[index - 1]?.ms ?? -hourMs) >= 2_000)).toBe(
      true,
    );
    expect(reachability.answeredOf('a')).toBe(2);
  });

  it('looks at a few copies at a time, and still finds the one that may be tried', async () => {
    const copies = Array.from({ length: 100 }, (_, index) => `127.0.0.${index}:80`);
    copies[57] = '10.0.0.1:80';
    const { clock, asked, chooseTargets } = setUp({ a: copies }, {});
    await clock.advanceAsync(30_000);
    expect(chooseTargets.mock.calls.length).toBeLessThanOrEqual(5);
    await clock.advanceAsync(hourMs / 2);
    expect(asked.map(({ at }) => at)).toEqual(['10.0.0.1:80']);
  });

  it('reports a copy as unreachable after two tries, waits longer after each, and notices when it answers again', async () => {
    const { clock, asked, changed, reachability, answers } = setUp(
      { a: ['10.0.0.1:80', '10.0.0.2:80'] },
      { '10.0.0.2:80': 'refused' },
    );
    await clock.advanceAsync(45_000);
    expect(reasonOf(reachability, '10.0.0.2:80')).toBeUndefined();
    await clock.advanceAsync(180_000);
    expect(proofOf(reachability, '10.0.0.2:80')?.key).toBe('reason.reach-refused');
    const changes = changed.length;
    await clock.advanceAsync(24 * hourMs);
    const tries = asked.filter(({ at }) => at === '10.0.0.2:80').length;
    expect(tries).toBeLessThan(15);
    answers['10.0.0.2:80'] = 'open';
    await clock.advanceAsync(7 * hourMs);
    expect(reasonOf(reachability, '10.0.0.2:80')).toBeUndefined();
    expect(changed).toHaveLength(changes + 1);
  });

  it('proves nothing while no copy of the site answers: the route may be broken', async () => {
    const { clock, reachability, sites } = setUp(
      { a: ['10.0.0.1:80', '10.0.0.2:80'] },
      { '10.0.0.1:80': 'silent', '10.0.0.2:80': 'silent' },
    );
    await clock.advanceAsync(hourMs);
    expect(reachability.answeredOf('a')).toBe(0);
    expect(reasonOf(reachability, '10.0.0.1:80')?.key).toBe('reason.reach-silent');
    expect(proofOf(reachability, '10.0.0.1:80')).toBeUndefined();
    // What its peer no longer exports is forgotten.
    sites.a = [];
    await clock.advanceAsync(7 * hourMs);
    expect(reasonOf(reachability, '10.0.0.1:80')).toBeUndefined();
  });

  it('blames no copy for a route that breaks after all had answered, nor when it works again', async () => {
    const all = Array.from({ length: 100 }, (_, index) => `10.0.0.${index}:80`);
    const { clock, reachability, answers } = setUp({ a: all }, {});
    await clock.advanceAsync(0.9 * hourMs);
    expect(reachability.answeredOf('a')).toBe(100);
    for (const at of all) answers[at] = 'silent';
    const blamed = () => all.filter((at) => proofOf(reachability, at) !== undefined);
    for (let minute = 0; minute < 300; minute++) {
      await clock.advanceAsync(60_000);
      expect(blamed()).toEqual([]);
    }
    expect(all.filter((at) => reasonOf(reachability, at) !== undefined).length).toBeGreaterThan(50);
    for (const at of all) answers[at] = 'open';
    for (let minute = 0; minute < 15; minute++) {
      await clock.advanceAsync(60_000);
      expect(blamed()).toEqual([]);
    }
    expect(all.filter((at) => reasonOf(reachability, at) !== undefined)).toEqual([]);
  });

  it('names the time of the first failure, and forgets a failure at another address', async () => {
    const at = '10.0.0.1:80';
    const { clock, reachability, sources, asked } = setUp({ a: [at] }, { [at]: 'refused' });
    const beganMs = clock.nowMs();
    await clock.advanceAsync(20 * hourMs);
    const { sinceMs } = reachability.findingOf(copyOf(at))!;
    expect(sinceMs - beganMs).toBeLessThan(60_000);
    expect(
      reachability.findingOf({ ...copyOf(at), endpoints: ['rest://10.0.0.9:80'] }),
    ).toBeUndefined();
    // It has registered again: nobody knows whether that one answers, until it is tried.
    const copy = copyOf(at, (sources[at] = {}));
    expect(reachability.findingOf(copy)).toBeUndefined();
    const tries = asked.length;
    await clock.advanceAsync(150_000);
    expect([asked.length > tries, reachability.findingOf(copy)?.reason.key]).toEqual([
      true,
      'reason.reach-refused',
    ]);
  });
});

it('lets a trial end a finding, but never make one', async () => {
  const at = '10.0.0.2:80';
  const { clock, reachability } = setUp({ a: [at] }, { [at]: 'refused' });
  const target = { host: '10.0.0.2', port: 80, endpoint: `rest://${at}` };
  const trial = { site: 'a', keyText: 'a', instanceId: at, target };
  for (let count = 0; count < 3; count++) reachability.noteTrial([{ ...trial, result: 'refused' }]);
  expect(reachability.probeOf('a', copyOf(at)).result).toBe('refused');
  expect(reasonOf(reachability, at)).toBeUndefined();
  await clock.advanceAsync(hourMs);
  expect(reasonOf(reachability, at)).toBeDefined();
  reachability.noteTrial([{ ...trial, result: 'open' }]);
  expect(reasonOf(reachability, at)).toBeUndefined();
});
