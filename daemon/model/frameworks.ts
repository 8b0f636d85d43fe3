// What the frameworks at a ServiceCenter need besides a name, an address and a port. The table follows their sources, with
// their default settings.

import type { Instance, InstanceStatus, Service } from './service.ts';

/** The kind of registry that stores contracts, and knows the framework of each application. */
export const serviceCenterKind = 'servicecenter';

export interface Framework {
  /** Stable, because `why --json` has it. */
  readonly title: string;
  /** `framework.name` of its services, in lower case. */
  readonly registersAs: string;
  /** The schemes of the endpoints that it can call. */
  readonly schemes: readonly string[];
  /** It also chooses instances that have no such endpoint. */
  readonly ignoresSchemes?: true;
  /** Where a caller gets the contract of the highest version. Only an instance of the same framework gives it. */
  readonly contractFrom?: 'registry' | 'instance';
  /** Marks its instances at registries that do not know the framework. */
  readonly instanceProperty?: string;
  /** Outside `development`, it does not start if the registry has its service with other contracts. */
  readonly hasFixedContracts?: true;
  readonly callsHighestVersion?: true;
  /** While it runs, it keeps the first address of an instance id that stays UP. */
  readonly cachesAddresses?: true;
  /** While it runs, it never asks again for a service that the registry once did not have. */
  readonly forgetsDeleted?: true;
  /** It tries the addresses by itself, and avoids the dead ones. */
  readonly pings?: true;
  /** One instance with this status makes it fail on the whole list. */
  readonly unreadableStatus?: InstanceStatus;
  /** It calls instances with these statuses, in versions before `fixedIn`. */
  readonly ignored?: { readonly statuses: readonly InstanceStatus[]; readonly fixedIn: string };
  /** The property with a caller's public key, which a provider looks up by the id of the caller's instance. */
  readonly keyProperty?: string;
}

const frameworks: readonly Framework[] = [
  {
    title: 'java-chassis 2',
    registersAs: 'servicecomb-java-chassis',
    schemes: ['rest', 'highway'],
    contractFrom: 'registry',
    hasFixedContracts: true,
    keyProperty: 'publickey',
  },
  {
    title: 'java-chassis 3',
    registersAs: 'servicecomb',
    schemes: ['rest', 'highway'],
    contractFrom: 'instance',
    instanceProperty: 'scb-endpoint',
    pings: true,
    forgetsDeleted: true,
    unreadableStatus: 'OUTOFSERVICE',
    ignored: { statuses: ['DOWN', 'STARTING', 'TESTING'], fixedIn: '3.2.5' },
    keyProperty: 'publickey',
  },
  {
    title: 'go-chassis',
    registersAs: 'go-chassis',
    schemes: ['rest', 'grpc', 'highway'],
    ignoresSchemes: true,
    callsHighestVersion: true,
    cachesAddresses: true,
  },
  {
    title: 'Spring Cloud Huawei',
    registersAs: 'springcloud',
    schemes: ['rest'],
    ignoresSchemes: true,
    hasFixedContracts: true,
    ignored: { statuses: ['OUTOFSERVICE', 'STARTING', 'TESTING'], fixedIn: '1.11.12' },
  },
];

const byName = new Map(frameworks.map((each) => [each.registersAs, each]));

export function frameworkOf({ framework }: Pick<Service, 'framework'>): Framework | undefined {
  return framework && byName.get(framework.name.toLowerCase());
}

/** Whether a build with other contracts could not register as this service. */
export function hasFixedContracts(service: Service): boolean {
  return service.environment !== 'development' && frameworkOf(service)?.hasFixedContracts === true;
}

/** The usual starters publish a key even if no provider checks it. */
export function hasPublicKey({ properties }: Pick<Instance, 'properties'>): boolean {
  return frameworks.some(
    ({ keyProperty }) => keyProperty !== undefined && keyProperty in properties,
  );
}

/** The metadata key under which java-chassis 3 registers its version at a Nacos. */
export const chassisVersionKey = 'scb-version';
