import { describe, expect, it } from 'vitest';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import type { LocalCopy, LocalService } from '../local/local-view.ts';
import { Prober, type ProbeResult } from '../peers/prober.ts';
import { RefusedEndpoints } from './refused-endpoints.ts';

function copyAt(instanceId: string, ...endpoints: readonly string[]): LocalCopy {
  const stamp = { originCluster: 'b', originService: 's', originInstance: instanceId, epoch: 1 };
  return {
    instance: { instanceId, endpoints, properties: {} },
    stamp,
    hash: 0,
  } as unknown as LocalCopy;
}

/** Asks about `missing` beside `living`; returns who was asked, and the ids that are proven dead. */
async function ask(
  missing: readonly LocalCopy[],
  living: readonly LocalCopy[],
  answers: Readonly<Record<string, ProbeResult>>,
) {
  const copies = new Map([...missing, ...living].map((copy) => [copy.instance.instanceId, copy]));
  const asked: string[] = [];
  const clock = new VirtualClock();
  const prober = new Prober(clock, {
    async connect({ host, port }) {
      asked.push(`${host}:${port}`);
      return answers[`${host}:${port}`] ?? 'silent';
    },
  });
  const refused = new RefusedEndpoints({
    view: { keysWithCopiesOf: () => ['key'], byKey: () => ({ copies }) as unknown as LocalService },
    prober,
    clock,
    recheck: () => undefined,
  });
  await refused.probe('b', missing);
  const dead = missing.filter((copy) => refused.refusalOf(copy) !== undefined);
  return { asked, dead: dead.map(({ instance }) => instance.instanceId) };
}

describe('a refused connection', () => {
  const dead = copyAt('dead', 'rest://10.0.0.5:8080');

  it('is proof while a neighbour of the endpoint answers', async () => {
    const sameHost = copyAt('lives', 'rest://10.0.0.5:9090');
    const found = await ask([dead], [sameHost], {
      '10.0.0.5:8080': 'refused',
      '10.0.0.5:9090': 'open',
    });
    expect(found.dead).toEqual(['dead']);
    const samePort = copyAt('lives', 'rest://10.0.0.6:8080');
    const near = await ask([dead], [samePort], {
      '10.0.0.5:8080': 'refused',
      '10.0.0.6:8080': 'open',
    });
    expect(near.dead).toEqual(['dead']);
  });

  it('is looked for without flooding the neighbour that all copies share', async () => {
    const ports = Array.from({ length: 60 }, (_, index) => 20_000 + index);
    const missing = ports.map((port) => copyAt(`dead-${port}`, `rest://10.0.0.5:${port}`));
    const refusals = ports.map((port) => [`10.0.0.5:${port}`, 'refused'] as const);
    const lives = copyAt('lives', 'rest://10.0.0.5:9090');
    const answers = { ...Object.fromEntries(refusals), '10.0.0.5:9090': 'open' } as const;
    const { asked, dead } = await ask(missing, [lives], answers);
    expect(dead).toHaveLength(60);
    expect(asked.filter((at) => at === '10.0.0.5:9090')).toHaveLength(1);
  });

  it('proves nothing if no neighbour answers: a firewall refuses, too', async () => {
    const lives = copyAt('lives', 'rest://10.0.0.6:8080');
    const all = { '10.0.0.5:8080': 'refused', '10.0.0.6:8080': 'refused' } as const;
    expect((await ask([dead], [lives], all)).dead).toEqual([]);
    expect((await ask([dead], [], all)).dead).toEqual([]);
    const far = copyAt('far', 'rest://10.9.0.6:8080');
    const other = { '10.0.0.5:8080': 'refused', '10.9.0.6:8080': 'open' } as const;
    expect((await ask([dead], [far], other)).dead).toEqual([]);
  });

  it('proves nothing while another endpoint of the copy is silent or open', async () => {
    const two = copyAt('two', 'rest://10.0.0.5:8080', 'highway://10.0.0.5:7070');
    const lives = copyAt('lives', 'rest://10.0.0.5:9090');
    const answers = { '10.0.0.5:8080': 'refused', '10.0.0.5:9090': 'open' } as const;
    expect((await ask([two], [lives], answers)).dead).toEqual([]);
  });
});
