// Check 7: a copy is in service exactly if a call reaches its instance, which needs the consent of both sites.

import type { Finding } from '../history.ts';
import { callsOf } from '../model/calls.ts';
import { barriersBetween, expectationOf } from '../model/expectation.ts';
import {
  canWrite,
  hasReplicas,
  isHealthy,
  isMember,
  isRunning,
  presentName,
  registriesOf,
  siteOf,
  type Instance,
  type Model,
  type Site,
} from '../model/model.ts';
import { callPorts, greetingOf, portOf, type KnownPort } from '../pool/callers.ts';
import type { RealMachine } from '../pool/machine.ts';
import type { Pool } from '../pool/pool.ts';
import type { Found } from '../pool/registry.ts';
import { awaitsAcceptance, findingAt, type View } from './view.ts';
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
    .flatMap(({ port, formerPort = port }: Pick<KnownPort, 'port' | 'formerPort'>) => [
      port,
      formerPort,
    ]);
  const answers = await callPorts(machine, [...new Set(ports)]);
  for (const { port, endpoint } of knownPorts.at(site)) {
    const instance = instanceAt(model, endpoint);
    const answer = answers.get(port);
    // A new instance may take a freed port of its own service.
    if (answer?.startsWith(`${instance.site} ${instance.service} `) !== false) continue;
    const detail = `at ${machine.name}, the port ${port} of ${describe(instance)} leads to ${answer}`;
    recorder.fail({ kind: 'call:misdirected', sites: [site.id, instance.site], detail });
  }
  return answers;
}

/** Returns what may only be so until the syncers have noticed a change. */
export async function wrongCalls(pool: Pool, view: View): Promise<readonly Finding[]> {
  const answers = await callKnownPorts(pool, view.site, view.machine, view.found);
  return [changedPorts, unpermitted, wrongStatuses].flatMap((check) => check(pool, view, answers));
}

function changedPorts(
  { model, knownPorts }: Pool,
  view: View,
  answers: ReadonlyMap<number, string>,
): readonly Finding[] {
  const known = knownPorts.at(view.site);
  return known.flatMap(({ registry, port, formerPort = port, endpoint, isListed }, index) => {
    const instance = instanceAt(model, endpoint);
    const origin = siteOf(model, instance.site);
    const found = (event: string): Finding =>
      findingAt(
        view,
        'call:port-changed',
        `the port ${port} of ${describe(instance)} ${event}`,
        origin,
      );
    const later = known.slice(index + 1).filter((one) => one.registry === registry);
    const isSame = (one: KnownPort): boolean => portOf(one.endpoint) === portOf(endpoint);
    const isReused = !isListed && later.some((one) => one.port === port);
    // Nothing proves a renaming from before the pool was founded anew, so the copies came back as those of another site.
    const isOtherSite = !isListed && (origin.namesInOldPools ?? []).length > 0;
    const next = later.find((one) => isSame(one) && one.port !== port);
    if (next !== undefined && !isReused && !isOtherSite) return found(`has become ${next.port}`);
    const isCarried = !isListed || answers.get(formerPort) === answers.get(port);
    return isCarried
      ? []
      : found(`answers differently than ${formerPort}, its port before the move`);
  });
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

function wrongStatuses(
  pool: Pool,
  view: View,
  answers: ReadonlyMap<number, string>,
): readonly Finding[] {
  const { site, machine, found } = view;
  if (!canWrite(site) || awaitsAcceptance(view)) return [];
  const hosts = site.machines.filter(isRunning).map((one) => pool.machine(one).host.address);
  return found.flatMap(({ endpoint, address, status }) => {
    const instance = instanceAt(pool.model, endpoint);
    if (address === endpoint || instance.isExtra === true) return [];
    const { hostname } = new URL(address);
    const isHere = hostname === machine.host.address;
    // Without a fault, every replica answers at the same port. Otherwise the view of the one with that address decides.
    if (!isHere && hosts.includes(hostname) && !(isHealthy(site) && isMember(site))) return [];
    const arrives =
      hosts.includes(hostname) && answers.get(portOf(address)) === greetingOf(instance);
    const origin = siteOf(pool.model, instance.site);
    if (status === 'UP' && !arrives && !mayBeUp(view, instance, origin)) {
      const detail = `${describe(instance)} is in service at ${address}, but does not answer`;
      return findingAt(view, 'call:unanswered', detail, origin);
    }
    if (status !== 'UP' && arrives && isHere && !mayBeOut(view, instance)) {
      const detail = `${describe(instance)} answers at ${address}, but is out of service`;
      return findingAt(view, 'call:out-of-service', detail, origin);
    }
    return [];
  });
}

function mayBeUp({ site, registry }: View, instance: Instance, origin: Site): boolean {
  const barriers = barriersBetween(origin, site, instance, registry);
  const hasEnded = instance.state !== 'running';
  // The end of an instance has not been sent.
  return hasEnded && (barriers['export-pause'] !== 'no' || !isHealthy(origin));
}

/** Whether the application or a quarantine may have taken a copy out of service. */
function mayBeOut({ site, state }: View, instance: Instance): boolean {
  const peer = state?.peers?.peers.find(({ cluster }) => cluster === instance.registry);
  const mayBeQuarantined =
    peer?.link !== 'connected' &&
    (peer?.quarantined === true || !['keep', 'grace 1h'].includes(site.absence));
  return instance.wasDown === true || instance.state === 'deregistered' || mayBeQuarantined;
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
