// Finds the tenants that the syncer does not read. Only the dump shows which exist (servicecenter.md §8).

import { readInstanceStamp } from '../../../model/stamp.ts';
import type { OtherContent } from '../../driver.ts';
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
): Promise<readonly OtherContent[]> {
  const dump = unlessDenied(await api.dump(signal), allTenants);
  if (dump === undefined || (dump.services === undefined && (await isCacheOff(api, own)))) {
    return contentAt('instances', allTenants, undefined);
  }
  const servers = new Set(
    outside(own, dump.services, serviceKey)
      .filter(isServer)
      .map(({ value }) => value.serviceId),
  );
  const natives = outside(own, dump.instances, instanceKey).filter(
    ({ value }) =>
      !servers.has(value.serviceId) &&
      readInstanceStamp(stringMapIn(value.properties, 'properties')) === undefined,
  );
  return tenantsIn(natives).map((name) => ({ kind: 'instances', name }));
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
