// Checks whether sites are in sync: every other registry must have exactly one copy of each native instance, with
// every field, and nothing else. At a ServiceCenter or Consul, one that is not up has none while its service has one that is.

import {
  sortedJson,
  type FoundInstance,
  type FoundService,
  type RegistryContent,
} from './read-registry.ts';

export interface Site {
  readonly cluster: string;
  readonly content: RegistryContent;
}

export interface Finding {
  readonly kind:
    | 'missing'
    | 'orphan'
    | 'duplicate'
    | 'differs'
    | 'echo'
    | 'service-missing'
    | 'service-differs';
  readonly site: string;
  readonly detail: string;
}

const stampPrefix = 'syncer-';

/** Returns every difference between what the registries hold and what they should hold. */
export function compareSites(sites: readonly Site[]): readonly Finding[] {
  const findings: Finding[] = [];
  const keyOf = ({ content }: Site, { serviceId }: FoundInstance) =>
    content.services.get(serviceId)?.key;
  const served = new Set(
    sites.flatMap((site) =>
      nativesOf(site.content)
        .filter(({ status, endpoints }) => status === 'UP' && endpoints.length > 0)
        .map((native) => keyOf(site, native)),
    ),
  );
  for (const site of sites) {
    const copies = copiesByOrigin(site, findings);
    const isServiceCenter = [...site.content.services.values()].some(
      ({ content }) => content !== undefined,
    );
    const withholds = isServiceCenter || site.content.isConsul === true;
    for (const origin of sites) {
      if (origin.cluster === site.cluster) continue;
      for (const native of nativesOf(origin.content)) {
        if (withholds && native.status !== 'UP' && served.has(keyOf(origin, native))) continue;
        const id = originId(origin.cluster, native);
        const copy = copies.get(id);
        copies.delete(id);
        if (copy === undefined) findings.push({ kind: 'missing', site: site.cluster, detail: id });
        else compareInstance(origin, native, site, copy, findings);
      }
    }
    for (const id of copies.keys())
      findings.push({ kind: 'orphan', site: site.cluster, detail: id });
  }
  return findings;
}

/** Returns the instances that applications registered. Only copies have a stamp. */
export function nativesOf(content: RegistryContent): readonly FoundInstance[] {
  return content.instances.filter(
    ({ properties }) => properties[`${stampPrefix}origin-cluster`] === undefined,
  );
}

function copiesByOrigin(site: Site, findings: Finding[]): Map<string, FoundInstance> {
  const copies = new Map<string, FoundInstance>();
  for (const instance of site.content.instances) {
    const siteName = instance.properties[`${stampPrefix}origin-cluster`];
    // The canary is no copy. It appears once a test has run for some minutes.
    if (siteName === undefined || `${stampPrefix}canary` in instance.properties) continue;
    const id = [
      siteName,
      instance.properties[`${stampPrefix}origin-service`],
      instance.properties[`${stampPrefix}origin-instance`],
    ].join('/');
    if (siteName === site.cluster) findings.push({ kind: 'echo', site: site.cluster, detail: id });
    if (copies.has(id)) findings.push({ kind: 'duplicate', site: site.cluster, detail: id });
    copies.set(id, instance);
  }
  return copies;
}

function originId(site: string, native: FoundInstance): string {
  return [site, native.serviceId, native.instanceId].join('/');
}

function compareInstance(
  origin: Site,
  native: FoundInstance,
  site: Site,
  copy: FoundInstance,
  findings: Finding[],
): void {
  const there = origin.content.services.get(native.serviceId);
  const here = site.content.services.get(copy.serviceId);
  const detail = originId(origin.cluster, native);
  if (here === undefined || there === undefined) {
    findings.push({ kind: 'service-missing', site: site.cluster, detail });
    return;
  }
  if (here.key !== there.key) {
    findings.push({
      kind: 'service-differs',
      site: site.cluster,
      detail: `${detail}: ${here.key} for ${there.key}`,
    });
  } else if (isMade(here.properties) && !isMade(there.properties)) {
    // Registries of different kinds are compared only by what both can express.
    const all = there.content !== undefined && here.content !== undefined;
    const contentOf = ({ content, common }: FoundService) => (all ? content : common);
    const left = sortedJson({ content: contentOf(there), properties: there.properties });
    const right = sortedJson({ content: contentOf(here), properties: unstamped(here.properties) });
    if (left !== right) {
      findings.push({
        kind: 'service-differs',
        site: site.cluster,
        detail: `${detail}: ${right} for ${left}`,
      });
    }
  }
  // Only a ServiceCenter has `content`. What is not to be called is DOWN there.
  const isDown = ['OUTOFSERVICE', 'STARTING'].includes(native.status) && here.content !== undefined;
  const expected = sortedJson(instanceContent(isDown ? { ...native, status: 'DOWN' } : native));
  const actual = sortedJson(instanceContent(copy));
  if (expected !== actual) {
    findings.push({
      kind: 'differs',
      site: site.cluster,
      detail: `${detail}: ${actual} for ${expected}`,
    });
  }
}

/** Returns what an application registered, but not the lease: the lease of a copy belongs to the syncer. */
function instanceContent(instance: FoundInstance): object {
  const { endpoints, hostName, status, dataCenterInfo } = instance;
  return {
    endpoints,
    hostName,
    status,
    dataCenterInfo,
    properties: unstamped(instance.properties),
  };
}

function isMade(properties: Readonly<Record<string, string>>): boolean {
  return properties[`${stampPrefix}origin-cluster`] !== undefined;
}

/** Without the stamp, and without the marker that makes polaris-sync skip a copy at Nacos or Consul. */
function unstamped(properties: Readonly<Record<string, string>>): object {
  const isOurs = ([key, value]: [string, string]): boolean =>
    key.startsWith(stampPrefix) || (key === '__sync__' && value === 'syncer-copy');
  return Object.fromEntries(Object.entries(properties).filter((entry) => !isOurs(entry)));
}
