// Finds the copies that may be probed in the plans, and their addresses.

import type { LocalCopy } from '../local/local-view.ts';
import type { Prober } from '../peers/prober.ts';
import type { ProbedCopy } from '../plan/desired.ts';
import type { ServicePlan } from '../plan/plan.ts';
import { calledEndpoints, type ProbeTarget } from '../rules/address-scope.ts';
import { endpointKeys } from '../rules/copy.ts';
import { isRouted } from '../rules/routed-copy.ts';

const maxEndpoints = 2;

export interface Candidate {
  readonly site: string;
  readonly keyText: string;
  readonly copy: ProbedCopy;
}

/**
 * Yields the copies of a service whose originals are up, registered or withheld. Held ones are among them. Those of paused sites
 * come first, because callers get their former addresses, whatever the plan wants.
 */
export function* candidatesIn(
  plan: ServicePlan | undefined,
  paused: readonly LocalCopy[],
  only?: string,
): Iterable<Candidate> {
  if (plan === undefined) return;
  const { keyText, desired, unwanted } = plan;
  yield* asTheyAre(paused, keyText, only);
  const withheld = desired.leftOut.filter(
    ({ code }) => code === 'fallback' || code === 'unreachable',
  );
  for (const copy of [...desired.instances, ...withheld]) {
    const site = copy.contribution.peer.cluster;
    if (copy.status === 'UP' && (only ?? site) === site) yield { site, keyText, copy };
  }
  const staying = unwanted.flatMap(({ copy, cause }) => (cause.kind === 'decision' ? [] : copy));
  yield* asTheyAre(staying, keyText, only);
}

function* asTheyAre(
  copies: readonly LocalCopy[],
  keyText: string,
  only?: string,
): Iterable<Candidate> {
  for (const copy of copies) {
    const site = copy.stamp.originCluster;
    if (isProbed(copy) && (only ?? site) === site) {
      const { instanceId: copyId, endpoints } = copy.instance;
      yield { site, keyText, copy: { copyId, endpoints } };
    }
  }
}

/** Our own port accepts every connection, and without a record nobody knows where it leads. */
function isProbed({ instance }: LocalCopy): boolean {
  return instance.status === 'UP' && !isRouted(instance);
}

/** Returns the addresses of a copy that we may connect to, or have its site connect to. */
export function targetsOf(
  prober: Pick<Prober, 'chooseTargets'>,
  { site, copy }: Omit<Candidate, 'keyText'>,
): readonly ProbeTarget[] {
  const endpoints = endpointKeys({ endpoints: calledEndpoints(copy.endpoints) });
  if (copy.route === undefined) return prober.chooseTargets(site, endpoints).slice(0, maxEndpoints);
  return copy.route.ports.slice(0, 1).map(({ host, port, target }) => {
    return { host, port, endpoint: endpoints[0] ?? '', through: { site, target } };
  });
}
