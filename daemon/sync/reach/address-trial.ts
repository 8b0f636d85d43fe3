// Tries the addresses of some services at once, because a person asks. It takes them from the rows of instances, and
// the prober decides which may be tried.

import { serviceKeyText, withoutVersion } from '../../model/service.ts';
import { hostPort, readAddress } from '../../support/address.ts';
import { inBatches } from '../../support/batches.ts';
import type { Clock } from '../../support/clock.ts';
import { expiringMap } from '../../support/expiring-map.ts';
import type { ProbeResult, ProbeRound, Prober } from '../peers/prober.ts';
import type { RouteProber } from '../routes/route-prober.ts';
import type { ProbeTarget } from '../rules/address-scope.ts';
import { isRouted } from '../rules/routed-copy.ts';
import type { InstanceRow, Probe, Queries, TriedAddress } from '../types.ts';
import type { Reachability } from './reachability.ts';

/** With these, a request takes at most four timeouts of a probe. */
const maxAddresses = 128;
const parallelProbes = 32;
/** A page repeats its question with every change, which must not cost applications a connection each time. */
const repeatAfterMs = 30_000;

interface Listed extends Omit<TriedAddress, 'result'> {
  readonly keyText: string;
  readonly instanceId: string;
  readonly target: ProbeTarget | undefined;
  /** Its position among the addresses of its service. */
  readonly turn: number;
}

interface Routes extends Pick<Queries, 'callChains'> {
  readonly routeProber: RouteProber | undefined;
}

export function createAddressTrial(
  { prober, clock }: { readonly prober: Prober; readonly clock: Clock },
  reachability: Pick<Reachability, 'noteTrial'>,
  instances: Queries['instances'],
  routes?: Routes,
): Pick<Queries, 'tryAddresses' | 'tryInstances'> {
  const lane = prober.lane(() => undefined);
  /** By endpoint. */
  const recent = expiringMap<string, Probe>(clock, {
    ttlMs: repeatAfterMs,
    max: 10 * maxAddresses,
  });
  const targetAt = (row: InstanceRow, endpoint: string) => targetOf(prober, routes, row, endpoint);
  /** Requests wait for each other, so that many of them open no more connections at a time than one. */
  let previous: Promise<unknown> = Promise.resolve();
  const inTurn = <T>(work: () => Promise<T>): Promise<T> => {
    const answer = previous.then(work);
    previous = answer.catch(() => undefined);
    return answer;
  };

  const attempt = async (chosen: readonly Listed[]) => {
    const results = await lane.run((round) => probeAll(round, routes?.routeProber, chosen));
    const tried = chosen.flatMap((each) => {
      const result = results?.get(each);
      return each.target === undefined || result === undefined
        ? []
        : { ...each, target: each.target, result };
    });
    reachability.noteTrial(tried);
    for (const { endpoint, target, result } of tried) {
      const address = hostPort(target.host, target.port);
      recent.set(endpoint, { result, address, atMs: clock.nowMs() });
    }
    return results;
  };

  return {
    tryAddresses: (services, site, signal) =>
      inTurn(async () => {
        signal.throwIfAborted();
        const [service, second] = services;
        const rows = instances({
          ...(site !== undefined && { cluster: site }),
          ...(service !== undefined && second === undefined && { service }),
        });
        const all = listAddresses(targetAt, rows, new Set(services));
        const chosen = all.slice(0, maxAddresses);
        const results = await attempt(chosen);
        return {
          addresses: chosen.map((each) => ({
            service: each.service,
            site: each.site,
            endpoint: each.endpoint,
            result: results?.get(each) ?? (each.target?.through === undefined ? 'never' : 'silent'),
          })),
          omitted: all.length - chosen.length,
        };
      }),

    async tryInstances(rows, isRepeated) {
      const chosen = listAddresses(targetAt, rows.slice(0, maxAddresses))
        .filter(({ target }) => target !== undefined && target.through === undefined)
        .slice(0, parallelProbes);
      const due = chosen.filter(({ endpoint }) => !(isRepeated && recent.has(endpoint)));
      if (due.length > 0) await inTurn(() => attempt(due));
      return new Map(chosen.map(({ endpoint }) => [endpoint, recent.get(endpoint)]));
    },
  };
}

function targetOf(
  prober: Prober,
  routes: Routes | undefined,
  row: InstanceRow,
  endpoint: string,
): ProbeTarget | undefined {
  const chains = routes?.callChains(row) ?? [];
  if (chains.length === 0 && !isRouted(row.instance))
    return prober.chooseTargets(row.originCluster, [endpoint])[0];
  const { authority, port: localPort } = readAddress(endpoint);
  const chain = chains.find(({ local, original }) =>
    isRouted(row.instance) ? local?.port === Number(localPort) : original === authority,
  );
  if (chain === undefined || routes?.routeProber === undefined) return undefined;
  const { host, port } = readAddress(chain.original);
  return { host, port: Number(port), endpoint, through: chain.destination };
}

/** Those that may be tried come first, one of each service in turn. */
function listAddresses(
  targetAt: (row: InstanceRow, endpoint: string) => ProbeTarget | undefined,
  rows: Iterable<InstanceRow>,
  services?: ReadonlySet<string>,
): readonly Listed[] {
  const listed: Listed[] = [];
  const turns = new Map<string, number>();
  for (const row of rows) {
    const keyText = serviceKeyText(row.key);
    const service = withoutVersion(keyText);
    if (services?.has(service) === false) continue;
    const {
      originCluster: site,
      instance: { instanceId, endpoints },
    } = row;
    for (const endpoint of endpoints) {
      const turn = turns.get(service) ?? 0;
      const target = turn < maxAddresses ? targetAt(row, endpoint) : undefined;
      if (target !== undefined) turns.set(service, turn + 1);
      listed.push({ service, site, endpoint, keyText, instanceId, target, turn });
    }
  }
  const rank = ({ target, turn }: Listed): number => (target === undefined ? maxAddresses : turn);
  return listed.sort((a, b) => rank(a) - rank(b));
}

async function probeAll(
  round: ProbeRound,
  routeProber: RouteProber | undefined,
  listed: readonly Listed[],
): Promise<ReadonlyMap<Listed, ProbeResult>> {
  const results = new Map<Listed, ProbeResult>();
  const probe = async (each: Listed): Promise<void> => {
    const { target } = each;
    if (target === undefined) return;
    const result = await (target.through === undefined
      ? round.probe(target)
      : routeProber?.probe(target.through));
    if (result !== undefined) results.set(each, result);
  };
  for (const batch of inBatches(listed, parallelProbes)) await Promise.all(batch.map(probe));
  return results;
}
