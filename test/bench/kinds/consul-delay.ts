// Benchmark: the delay between two Consuls with 500 services, beside a bare mirror. Consul does not say which service has
// changed, and allows too few connections to watch each. So the first change of a service takes a search of the catalog.

import type { Bench, BenchContext, Figure } from '../bench.ts';
import { isImported } from '../measured-daemon.ts';
import { measureDelay } from './delay.ts';
import { startConsul } from './registries/consul.ts';
import { Http, repeat } from './registries/http.ts';
import { fill, nativesPerService, serviceNames, type Native, type Registry } from './registry.ts';
import { startSite } from './site.ts';

type Pair = readonly [origin: Registry, target: Registry];
type Nodes = readonly { Services: readonly { Service: string; Address: string }[] | null }[];

const names = serviceNames(500);
const changed = 15;
const syncLimitMs = 120_000;

/** Runs the benchmark, which takes less than a minute. */
export const runConsulDelayBench: Bench = async (context) => {
  await using origin = await startConsul();
  await using target = await startConsul();
  await fill(origin, names);
  const syncers = await withSyncers(context, [origin, target]);
  const bare = await withBareMirror(context, [origin, target]);
  const row = (what: string, measured: number, limit: Figure['limit']): Figure => ({
    name: `delay from Consul, ${names.length} services, median: ${what}`,
    unit: 'ms',
    measured,
    limit,
    goal: { atMost: 40 },
  });
  const figures = [
    row('first change of a service', syncers.registrationsMs.p50, {
      of: 'bare mirror',
      value: bare.registrationsMs.p50,
    }),
    row('its next change', syncers.removalsMs.p50, {
      of: 'the two registries',
      value: syncers.limitMs,
    }),
  ];
  return { registry: 'consul', quick: false, syncers, bare, figures };
};

async function withSyncers(context: BenchContext, pair: Pair) {
  await using exporting = await startSite(context, 'origin', pair[0]);
  await using following = await startSite(context, 'target', pair[1], exporting.daemon.gossip);
  await following.until(
    ({ peers }) => isImported(peers?.peers[0], names.length * nativesPerService),
    syncLimitMs,
  );
  // Other services go first, so that the import is read back and the code is compiled.
  await measureDelay(pair, names.toReversed(), changed, context.signal);
  return await measureDelay(pair, names, changed, context.signal);
}

/** After each change, it reads the summary of all instances at once, and writes the difference. It proves nothing. */
async function withBareMirror({ signal }: BenchContext, pair: Pair) {
  const [origin, target] = pair;
  const http = new Http(`${origin.daemon.registries[0]}/v1`);
  const readAll = async (): Promise<ReadonlyMap<string, Native>> => {
    const nodes = JSON.parse(await http.text('/internal/ui/nodes')) as Nodes;
    const instances = nodes.flatMap(({ Services }) => Services ?? []);
    return new Map(instances.map(({ Service: name, Address: host }) => [host, { name, host }]));
  };
  let known = await readAll();
  let index = '0';
  const mirroring = repeat(0, signal, async () => {
    const { headers } = await http.send({
      method: 'GET',
      path: `/catalog/services?index=${index}`,
    });
    index = String(headers['x-consul-index']);
    const found = await readAll();
    for (const [host, native] of found) if (!known.has(host)) await target.register(native);
    for (const [host, native] of known) if (!found.has(host)) await target.remove(native);
    known = found;
  });
  const measuring = measureDelay(pair, names, changed, signal);
  await Promise.race([measuring, mirroring]).finally(() => http.close());
  return measuring;
}
