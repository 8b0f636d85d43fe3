// What has been done to a pool. Plain data, and nothing of the product: the manual is its specification.

import type { Layout, Rule, SiteLayout } from '../history.ts';

export interface Model {
  isClosed: boolean;
  readonly hasFastClock: boolean;
  readonly isFramed: boolean;
  readonly hasManager: boolean;
  readonly hasOneWayIn: boolean;
  readonly sites: Site[];
  readonly instances: Instance[];
}

export interface Instance {
  /** Unique. Only a copy that is called through the pool has another one. */
  readonly endpoint: string;
  readonly service: string;
  readonly site: string;
  registry: string;
  state: 'running' | 'deregistered' | 'crashed';
  status: 'UP' | 'DOWN';
  /** The sites to which the export has been paused ever since it registered. */
  unsentTo?: readonly string[];
  /** The same process was registered at the old registry of a move. Only a query tells the two endpoints apart. */
  readonly hasMoved?: boolean;
  /** A copy that is not kept current may still say so. */
  wasDown?: boolean;
  /** One of a burst. To save time, nobody calls it, and a move does not replace it. */
  readonly isExtra?: boolean;
}

export type Answer = 'yes' | 'no' | 'maybe';

/** One site's half of an agreement on calls through the pool. */
export interface Consent {
  /** The name of the other site. */
  readonly site: string;
  /** By default, all. */
  readonly service?: string;
}

export interface Decisions {
  exports: readonly Rule[];
  imports: readonly Rule[];
  /** The product keeps these two in its export and import rules. */
  allowed: readonly Consent[];
  requested: readonly Consent[];
  /** Names of sites, or `allSites`. */
  paused: readonly string[];
  /** Those of `paused` to which nothing is sent either. */
  pausedBoth?: readonly string[];
  isWithdrawn: boolean;
  tokens: readonly string[];
  /** The workstation has a grant. */
  isManaged?: boolean;
}

export interface Machine {
  readonly name: string;
  /** `away` is an announced absence. */
  state: 'running' | 'stopped' | 'away' | 'frozen';
  faults: ('cut' | 'full-disk' | 'wrong-clock' | 'wrong-name')[];
  backup: readonly Decisions[] | undefined;
  /** It has lost the key with which a closed pool admitted it. */
  hasLostKey: boolean;
}

export interface Site {
  readonly id: string;
  readonly network: NonNullable<SiteLayout['network']>;
  readonly hasLocalAddresses: boolean;
  /** The address of its instances. */
  readonly providerHost: string;
  /** Of the policies that may be in force, the one that removes soonest. */
  absence: NonNullable<SiteLayout['absence']>;
  /** A registry is called like the site that serves it. */
  name: string;
  /** The name of the new site during a move. */
  movingTo: string | undefined;
  /** All names that it has had. */
  readonly names: string[];
  /** What `syncer rename` has made of former names. */
  readonly renamed: Record<string, string>;
  /** It has been admitted again under its name. */
  hasNewKey?: boolean;
  /** Former names whose renaming the pool may never have learnt: it happened during a fault, and then the key was lost. */
  orphanedNames?: readonly string[];
  /** Former names from before the pool was founded anew. */
  namesInOldPools?: readonly string[];
  /** For each service, the registry at which its new instances register. */
  readonly homes: Record<string, string>;
  readonly machines: Machine[];
  /** The name of a machine, as last seen. */
  leader: string;
  /** A machine still has the package of the last release. */
  isReleased: boolean;
  /** Until it joins again. */
  isLimited: boolean;
  /** `unknown`: it was expelled, but the pool may have forgotten that. */
  membership: 'member' | 'uninvited' | 'expelled' | 'unknown';
  expulsion: { knownAt: string[]; readonly removesCopies: boolean } | undefined;
  /** One of these is in force. There are several after a command that failed, because it may have taken effect. */
  decisions: readonly Decisions[];
  /** The rules before the last change of a machine's file. */
  undo: { readonly machine: string; readonly rules: Partial<Decisions> } | undefined;
  /** A manager has invited its replicas, so the first syncer accepts no token that was made at them. */
  hasUntrustedReplicas?: boolean;
  hasUsedCalls: boolean;
  /** `calls.advertise` may be set. */
  hasAdvertised?: boolean;
  relaysCalls: Answer;
  isRegistryDown: boolean;
  /** It has lost its line, and so have its instances. */
  isCutOff: boolean;
  /** The sites that it has no route to. */
  splitFrom: string[];
  wasRestored: boolean;
  /** When faults have interrupted one of its syncers, by `performance.now()`. Each may cost it a leader. */
  readonly faultsMs: number[];
  /** What has happened since the pool last recovered. */
  recent: {
    outage?: boolean;
    absence?: boolean;
    cutOff?: boolean;
    /** Its syncer may no longer know which ports of copies it has freed. */
    forgottenPorts?: boolean;
    /** Its registry has lost its data while no syncer ran, so only their own sites know the copies. */
    forgottenCopies?: boolean;
    clockJump?: boolean;
    /** Instances have ended without a deregistration. */
    crash?: boolean;
    newAddress?: boolean;
    /** Its names before a renaming that a fault may have kept from the others. */
    unheardNames?: string[];
    /** A wrong setting is on trial, and its undo may replace the previous file at any time. */
    trial?: boolean;
    retired?: string[];
  };
}

export const allSites = '*';
export const commonService = 'pay';
export const loopback = '127.0.0.1';

export function createModel({
  isClosed,
  hasFastClock = false,
  isFramed = false,
  hasManager = false,
  hasOneWayIn = false,
  sites,
}: Layout): Model {
  const model: Model = {
    isClosed,
    hasFastClock,
    isFramed,
    hasManager,
    hasOneWayIn,
    sites: sites.map((site) => createSite(site, sites, hasManager)),
    instances: [],
  };
  for (const site of model.sites) {
    for (const service of [...servicesOf(site), ...servicesOf(site)])
      addInstance(model, site, service);
  }
  return model;
}

function createSite(layout: SiteLayout, all: readonly SiteLayout[], hasManager: boolean): Site {
  const { id, network = 'direct', absence = 'keep', exports = [], hasCalls = false } = layout;
  const services = layout.hasNoOwnService === true ? [commonService] : [commonService, `${id}-api`];
  const partners = all
    .filter((other) => hasCalls && other.hasCalls === true && other !== layout)
    .map((other) => ({ site: other.id }));
  const rules = { exports, imports: [], allowed: partners, requested: partners };
  const isManaged = hasManager && layout.isUninvited !== true;
  const decisions = [{ ...rules, paused: [], isWithdrawn: false, tokens: [], isManaged }];
  const machines = [id, ...(layout.hasReplicas === true ? replicaNames(id) : [])];
  const { hasLocalAddresses = false } = layout;
  const localNetwork = network === 'direct' ? '198.18.200' : '192.168.1';
  return {
    id,
    network,
    hasLocalAddresses,
    providerHost: `${hasLocalAddresses ? localNetwork : '203.0.113'}.${200 + all.indexOf(layout)}`,
    absence,
    name: id,
    movingTo: undefined,
    names: [id],
    renamed: {},
    homes: Object.fromEntries(services.map((service) => [service, id])),
    machines: machines.map((name) => ({ ...createMachine(name), backup: decisions })),
    leader: id,
    isReleased: layout.isReleased === true,
    isLimited: layout.isLimited === true,
    membership: layout.isUninvited === true ? 'uninvited' : 'member',
    expulsion: undefined,
    decisions,
    undo: undefined,
    hasUsedCalls: partners.length > 0,
    relaysCalls: hasCalls && network === 'direct' ? 'yes' : 'no',
    isRegistryDown: false,
    isCutOff: false,
    splitFrom: [],
    wasRestored: false,
    faultsMs: [],
    recent: {},
  };
}

export function createMachine(name: string): Machine {
  return { name, state: 'running', faults: [], backup: undefined, hasLostKey: false };
}

export function addInstance(
  { instances, sites }: Model,
  site: Site,
  service: string,
  more: Partial<Instance> = {},
  host = site.providerHost,
): void {
  instances.push({
    endpoint: `rest://${host}:${8000 + instances.length}`,
    service,
    site: site.id,
    registry: site.homes[service]!,
    state: 'running',
    status: 'UP',
    // A replica that was out of reach may learn of a pause late.
    unsentTo: sites
      .filter((other) => site.recent.outage !== true && isExportPaused(site, other))
      .map(({ id }) => id),
    ...more,
  });
}

export const isExportPaused = ({ decisions }: Site, { name }: Site): boolean =>
  decisions.every(
    ({ pausedBoth = [] }) => pausedBoth.includes(allSites) || pausedBoth.includes(name),
  );

/** Changes the decisions of a site. Unless that is certain, the former ones stay possible. */
export function decide(
  site: Site,
  isCertain: boolean,
  change: (before: Decisions) => Partial<Decisions>,
): void {
  const changed = site.decisions.map((before) => ({ ...before, ...change(before) }));
  const all = isCertain ? changed : [...site.decisions, ...changed];
  site.decisions = [...new Map(all.map((one) => [JSON.stringify(one), one])).values()];
}

/** After a change of its identity, an operator would neither restore an older backup nor roll the settings back. */
export function changeIdentity(site: Site): void {
  for (const machine of site.machines) machine.backup = undefined;
  site.undo = undefined;
  site.recent.outage = true;
}

export function endFaults(site: Site): void {
  for (const machine of site.machines) Object.assign(machine, { state: 'running', faults: [] });
  site.isRegistryDown = false;
  site.isCutOff = false;
  site.splitFrom = [];
}

/** Returns what a site or its registry is called after all renamings. */
export function presentName({ sites }: Pick<Model, 'sites'>, name: string): string {
  const next = sites.find(({ renamed }) => name in renamed)?.renamed[name];
  return next === undefined ? name : presentName({ sites }, next);
}

export const nextName = ({ id, names }: Site): string => `${id}-${names.length + 1}`;
export const replicaNames = (id: string): readonly string[] => [`${id}-b`, `${id}-c`];
export const siteOf = ({ sites }: Model, id: string): Site => sites.find((one) => one.id === id)!;
export const servicesOf = ({ homes }: Site): readonly string[] => Object.keys(homes);
export const hasReplicas = ({ machines }: Site): boolean => machines.length > 1;
export const isRunning = ({ state }: Machine): boolean => state === 'running';
export const isEdge = ({ network }: Site): boolean => network !== 'direct';
export const isLoopback = ({ endpoint }: Instance): boolean => endpoint.includes(loopback);
export const servedBy = ({ providerHost }: Site): string => `${providerHost}:8000-8999`;
export const removesSoon = ({ absence }: Site): boolean => ['drop', 'grace 15s'].includes(absence);

export const registriesOf = ({ name, movingTo }: Site): readonly string[] =>
  movingTo === undefined ? [name] : [name, movingTo];

export const isMember = ({ membership, machines }: Site): boolean =>
  membership === 'member' && machines.some(({ hasLostKey }) => !hasLostKey);

export const hasFault = ({ machines, isRegistryDown, splitFrom }: Site): boolean =>
  isRegistryDown ||
  splitFrom.length > 0 ||
  machines.some((machine) => !isRunning(machine) || machine.faults.length > 0);

export const isHealthy = (site: Site): boolean =>
  !hasFault(site) && site.machines.every(({ hasLostKey }) => !hasLostKey);

/** Whether a site can change its copies. */
export function canWrite(site: Site): boolean {
  const { machines, isRegistryDown } = site;
  const isSound = (one: Machine): boolean =>
    isRunning(one) && one.faults.length === 0 && !one.hasLostKey;
  if (isRegistryDown || machines.some(({ faults }) => faults.includes('full-disk'))) return false;
  return !hasReplicas(site) || (isMember(site) && machines.filter(isSound).length >= 2);
}

/** Where replicas do not share all tokens, the names of those that were made at a machine end with this. */
export const tokenSuffix = (
  { isClosed }: Model,
  site: Site,
  { name }: Pick<Machine, 'name'>,
): string =>
  hasReplicas(site) && (!isClosed || site.hasUntrustedReplicas === true) ? `-at-${name}` : '';

/** Oldest first. */
export const runningAt = ({ instances }: Model, { id }: Site): readonly Instance[] =>
  instances.filter(({ site, state }) => site === id && state === 'running');

/** Returns the sites through which the traffic between two others may pass. */
export function relaysBetween({ isClosed, sites }: Model, one: Site, other: Site): readonly Site[] {
  // Any member may have been chosen while a direct connection failed.
  return isClosed ? sites.filter((site) => site !== one && site !== other && !isEdge(site)) : [];
}

/** All faults have ended, and every member has heard of everything. */
export function recover({ sites }: Model): void {
  for (const site of sites) {
    endFaults(site);
    if (site.recent.trial === true) site.undo = undefined;
    site.recent = {};
    for (const machine of site.machines.filter(({ hasLostKey }) => hasLostKey)) {
      Object.assign(machine, createMachine(machine.name));
    }
  }
  for (const { membership, expulsion } of sites) {
    if (membership === 'expelled') expulsion!.knownAt = sites.filter(isMember).map(({ id }) => id);
  }
}
