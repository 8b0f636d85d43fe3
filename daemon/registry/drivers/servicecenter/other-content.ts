// Finds the tenants that the syncer does not read, and the services that its role hides.
// Only the dump shows which exist (servicecenter.md §8).

import { readInstanceStamp } from '../../../model/stamp.ts';
import type { OtherContent, ServiceRef } from '../../driver.ts';
import { listIn, objectOf, stringMapIn, type Json } from '../../http/json.ts';
import { contentAt, unlessDenied } from '../../other-content.ts';
import type { ServiceCenterApi } from './api.ts';
import type { Tenant } from './options.ts';

const allTenants = 'domains/projects';
const serviceKey = /\/ms\/files\/(.+)\/[^/]+$/;
const instanceKey = /\/inst\/files\/(.+)\/[^/]+\/[^/]+$/;

export async function otherContent(
  api: Pick<ServiceCenterApi, 'dump' | 'listServices'>,
  own: readonly Tenant[],
  signal: AbortSignal,
  isRead: (service: ServiceRef) => boolean,
): Promise<readonly OtherContent[]> {
  const dump = unlessDenied(await api.dump(signal), allTenants);
  if (dump === undefined || (dump.services === undefined && (await isCacheOff(api, own)))) {
    return contentAt('instances', allTenants, undefined);
  }
  const services = new Map(
    outside([], dump.services, serviceKey).map((each) => [each.value.serviceId, each]),
  );
  const names = outside([], dump.instances, instanceKey).flatMap(({ tenant, value }) => {
    const service = services.get(value.serviceId);
    const isCopy = readInstanceStamp(stringMapIn(value.properties, 'properties')) !== undefined;
    if (isCopy || (service !== undefined && isServer(service))) return [];
    const read = own.find(({ domain, project }) => `${domain}/${project}` === tenant);
    if (read === undefined) return tenant;
    if (service === undefined || isRead({ ...read, serviceId: String(value.serviceId) })) return [];
    return `${tenant}/${String(service.value.serviceName)}`;
  });
  return Array.from(new Set(names), (name) => ({ kind: 'instances', name }));
}

/** Returns `domain/project` of the other tenants in which an application has created a service. */
export function otherTenants(dump: Json, own: readonly Tenant[]): readonly string[] {
  return tenantsIn(outside(own, dump.services, serviceKey).filter((each) => !isServer(each)));
}

/** For an empty dump: a server without a cache answers with one whatever it holds. */
async function isCacheOff(
  api: Pick<ServiceCenterApi, 'listServices'>,
  own: readonly Tenant[],
): Promise<boolean> {
  for (const tenant of [{ domain: 'default', project: 'default' }, ...own]) {
    if (unlessDenied(await api.listServices(tenant), 'services')?.length !== 0) return true;
  }
  return false;
}

interface Dumped {
  readonly tenant: string;
  readonly value: Json;
}

/** Every ServiceCenter registers itself. */
const isServer = ({ value }: Dumped): boolean => value.serviceName === 'SERVICECENTER';

const tenantsIn = (list: readonly Dumped[]): readonly string[] => [
  ...new Set(list.map(({ tenant }) => tenant)),
];

function outside(own: readonly Tenant[], list: unknown, keyPattern: RegExp): readonly Dumped[] {
  const read = new Set(own.map(({ domain, project }) => `${domain}/${project}`));
  return listIn(list, 'dump list').flatMap((element) => {
    const { key, value } = objectOf(element, 'dump element');
    const [, tenant] = keyPattern.exec(String(key)) ?? [];
    if (tenant === undefined || read.has(tenant)) return [];
    return [{ tenant, value: objectOf(value ?? {}, 'dumped value') }];
  });
}
