// What one daemon says, beside what consumers find in its registry.

import type { Condition, State } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { Finding } from '../history.ts';
import { callsOf, type CallExpectation } from '../model/calls.ts';
import { expectationOf, type Barrier } from '../model/expectation.ts';
import { siteOf, type Instance, type Model, type Site } from '../model/model.ts';
import type { Daemon, Pool } from '../pool/pool.ts';
import type { Found } from '../pool/registry.ts';
import { mayBeHidden } from './offers.ts';
import { describe } from './writes.ts';

/** `--json` has sentences where the control API has message keys. */
export type ShownCondition = Omit<Condition, 'text' | 'remedy'> & Record<'text' | 'remedy', string>;

export interface Difference {
  readonly kind:
    | 'missing'
    | 'stale'
    | 'twice'
    | 'changed'
    | 'misaddressed'
    | 'in-service'
    | 'out-of-service';
  /** What forbids a stale copy of an instance that still runs. */
  readonly barrier: Barrier | undefined;
  readonly instance: Instance;
  readonly origin: Site;
  readonly detail: string;
}

export interface View extends Daemon {
  /** `undefined` if the daemon does not answer. */
  readonly state: Omit<State, 'summary'> | undefined;
  readonly isGreen: boolean;
  readonly conditions: readonly ShownCondition[];
  readonly found: readonly Found[];
  readonly differences: readonly Difference[];
}

export async function viewOf(pool: Pool, daemon: Daemon): Promise<View> {
  const { isOk: isGreen, json: state } = await daemon.syncer.ask('status --check');
  const found = await pool.registry(daemon.registry).find();
  const differences = differencesIn(pool.model, daemon, found);
  return {
    ...daemon,
    state,
    isGreen,
    conditions: state?.summary.conditions ?? [],
    found,
    differences,
  };
}

function differencesIn(
  model: Model,
  { site, registry }: Daemon,
  found: readonly Found[],
): readonly Difference[] {
  return model.instances.flatMap((instance) => {
    if (instance.registry === registry) return [];
    const { settled, barriers } = expectationOf(model, instance, registry);
    const copies = found.filter(({ endpoint }) => endpoint === instance.endpoint);
    const calls = callsOf(model, instance, registry);
    const kind = settled === 'either' ? undefined : compare(settled, instance, copies, calls);
    if (kind === undefined) return [];
    if (kind === 'missing' && mayBeHidden(model, { site, registry, found }, instance)) return [];
    const detail = `${describe(instance)} is ${kind} in the registry ${registry}`;
    const barrier = instance.state === 'running' ? barriers[0] : undefined;
    return [{ kind, barrier, instance, origin: siteOf(model, instance.site), detail }];
  });
}

function compare(
  settled: 'present' | 'absent',
  { service, status }: Instance,
  [copy, second]: readonly Found[],
  { requested, working }: CallExpectation,
): Difference['kind'] | undefined {
  if (settled === 'absent') return copy && 'stale';
  if (copy === undefined) return 'missing';
  if (second !== undefined) return 'twice';
  if (copy.service !== `default/${service}`) return 'changed';
  const isCalled = copy.address !== copy.endpoint;
  if (requested === (isCalled ? 'no' : 'yes')) return 'misaddressed';
  if (isCalled && copy.status === 'DOWN' && status === 'UP')
    return working === 'yes' ? 'out-of-service' : undefined;
  if (isCalled && copy.status === 'UP' && working === 'no') return 'in-service';
  return copy.status === status ? undefined : 'changed';
}

/** A daemon that may be a clone writes nothing until an operator has decided. */
export const awaitsAcceptance = ({ state }: View): boolean =>
  state?.identity?.node.includes('-duplicate') === true;

export function findingAt(
  { site, syncer }: Daemon,
  kind: string,
  detail: string,
  other = site,
): Finding {
  return { kind, sites: [site.id, other.id], detail: `at ${syncer.name}, ${detail}` };
}
