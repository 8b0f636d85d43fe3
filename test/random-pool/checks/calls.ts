// Check 7: calls through the pool reach their own instance, and only if both sites agree.

import type { Finding } from '../history.ts';
import { callsOf } from '../model/calls.ts';
import { barriersBetween, expectationOf } from '../model/expectation.ts';
import {
  hasReplicas,
  isHealthy,
  isMember,
  isRunning,
  presentName,
  registriesOf,
  siteOf,
  type Instance,
  type Machine,
  type Model,
  type Site,
} from '../model/model.ts';
import { callPorts, greetingOf, portOf } from '../pool/callers.ts';
import type { RealMachine } from '../pool/machine.ts';
import type { Pool } from '../pool/pool.ts';
import type { Found } from '../pool/registry.ts';
import { findingAt, type View } from './view.ts';
import { describe } from './writes.ts';

const instanceAt = ({ instances }: Model, endpoint: string): Instance =>
  instances.find((one) => one.endpoint === endpoint)!;

/** Calls every port that a copy at this site has ever had, and reports what may not happen even for a moment. */
export async function callKnownPorts(
  { model, knownPorts, recorder }: Pool,
  site: Site,
  machine: RealMachine,
  listed: readonly Found[] = [],
): Promise<ReadonlyMap<number, string>> {
  const copies = listed
    .filter(({ address, endpoint }) => address !== endpoint)
    .map(({ address, endpoint }) => ({ endpoint, port: portOf(address) }));
  const ports = [...knownPorts.at(site), ...copies]
    .filter(({ endpoint }) => instanceAt(model, endpoint).isExtra !== true)
    .map(({ port }) => port);
  const answers = await callPorts(machine, [...new Set(ports)]);
  const known = knownPorts.at(site);
  for (const { registry, port, endpoint } of known) {
    const instance = instanceAt(model, endpoint);
    const fail = (kind: string, event: string): void => {
      const detail = `at ${machine.name}, the port ${port} of ${describe(instance)} ${event}`;
      recorder.fail({ kind, sites: [site.id, instance.site], detail });
    };
    const answer = answers.get(port) ?? greetingOf(instance);
    // A new instance may take a freed port of its own service. `unanswered` requires the very instance of a listed copy.
    const isOfService = model.instances.some(
      (one) =>
        one.site === instance.site &&
        one.service === instance.service &&
        greetingOf(one) === answer,
    );
    if (!isOfService) fail('call:misdirected', `leads to ${answer}`);
    const last = known.findLast((one) => one.registry === registry && one.endpoint === endpoint)!;
    const isReused = known.some(
      (one) => one.registry === registry && one.port === port && one.endpoint !== endpoint,
    );
    if (last.port !== port && !isReused) fail('call:port-changed', `has become ${last.port}`);
  }
  return answers;
}

/** Returns what may only be so until the syncers have noticed a change. */
export async function wrongCalls(pool: Pool, view: View): Promise<readonly Finding[]> {
  const answers = await callKnownPorts(pool, view.site, view.machine, view.found);
  return [...unpermitted(pool, view, answers), ...unanswered(pool, view, answers)];
}

function unpermitted(
  { model, knownPorts }: Pool,
  view: View,
  answers: ReadonlyMap<number, string>,
): readonly Finding[] {
  return knownPorts.at(view.site).flatMap(({ registry, port, endpoint }) => {
    const instance = instanceAt(model, endpoint);
    const origin = siteOf(model, instance.site);
    // A replica that is out of reach learns of a decision late.
    const isKnown = [view.site, origin].every((one) => !hasReplicas(one) || isHealthy(one));
    if (
      answers.get(port) !== greetingOf(instance) ||
      !isKnown ||
      callsOf(model, instance, presentName(model, registry)).permitted !== 'no'
    )
      return [];
    return [
      findingAt(view, 'call:unpermitted', `${describe(instance)} answers at ${port}`, origin),
    ];
  });
}

function unanswered(
  pool: Pool,
  view: View,
  answers: ReadonlyMap<number, string>,
): readonly Finding[] {
  const { site, machine, found } = view;
  const awaitsAcceptance = view.state?.identity?.node.includes('-duplicate') === true;
  if (!canWrite(site) || awaitsAcceptance) return [];
  const hosts = site.machines.filter(isRunning).map((one) => pool.machine(one).host.address);
  return found.flatMap(({ endpoint, address, status }) => {
    if (address === endpoint || status !== 'UP') return [];
    const instance = instanceAt(pool.model, endpoint);
    if (instance.isExtra === true) return [];
    const { hostname } = new URL(address);
    // Without a fault, every replica answers at the same port.
    const mustAnswer = hostname === machine.host.address || (isHealthy(site) && isMember(site));
    const isFine =
      hosts.includes(hostname) &&
      (!mustAnswer || answers.get(portOf(address)) === greetingOf(instance));
    const origin = siteOf(pool.model, instance.site);
    // In the last release, a pause stops all writes.
    const isPaused =
      site.isReleased && barriersBetween(origin, site, instance, view.registry).pause !== 'no';
    if (isFine || isPaused || instance.state !== 'running') return [];
    const detail = `${describe(instance)} is in service at ${address}, but does not answer`;
    return [findingAt(view, 'call:unanswered', detail, origin)];
  });
}

/** Whether a site can take its copies out of service. */
function canWrite(site: Site): boolean {
  const { machines, isRegistryDown } = site;
  const isSound = (one: Machine): boolean =>
    isRunning(one) && one.faults.length === 0 && !one.hasLostKey;
  if (isRegistryDown || machines.some(({ faults }) => faults.includes('full-disk'))) return false;
  return !hasReplicas(site) || (isMember(site) && machines.filter(isSound).length >= 2);
}

/** Whether `site` may have asked `origin` for calls that cannot work. Then both have a reason to warn. */
export function mayLackCalls(model: Model, site: Site, origin: Site): boolean {
  return model.instances.some(
    (instance) =>
      instance.site === origin.id &&
      registriesOf(site).some((registry) => {
        // A service outlasts its instances.
        const running = { ...instance, state: 'running' as const };
        const { requested, working } = callsOf(model, running, registry);
        const isAbsent = expectationOf(model, running, registry).settled === 'absent';
        return requested !== 'no' && working !== 'yes' && !isAbsent;
      }),
  );
}
