// The common model of all registry drivers, whatever their registries call it.

import { memoised } from '../support/memoised.ts';

/** Identifies a service in every registry. */
export interface ServiceKey {
  /** Tenant; `default` if a registry has none. */
  readonly domain: string;
  readonly project: string;
  /** `''`, `development`, `testing`, `acceptance`, `production`, or whatever else a registry allows. */
  readonly environment: string;
  readonly app: string;
  readonly name: string;
  readonly version: string;
}

/** One interface description of a service. */
export interface Schema {
  readonly id: string;
  readonly summary: string;
  /** `undefined` if the registry lists the id without a text. */
  readonly text: string | undefined;
}

/** An address prefix that a service serves. */
export interface ServicePath {
  readonly path: string;
  readonly property: Readonly<Record<string, string>>;
}

export type StringMap = Readonly<Record<string, string>>;

/** An entry of a blacklist or whitelist of consumers. */
export interface AccessRule {
  /** BLACK or WHITE. */
  readonly type: string;
  readonly attribute: string;
  readonly pattern: string;
}

/** Which consumers may find a service. */
export interface AccessList {
  /** Sorted by `accessRuleText`, and never empty. */
  readonly rules: readonly AccessRule[];
  /** An export rule names the service, so it also goes where the list has no effect. */
  readonly isOptional: boolean;
}

/** A service in one registry. */
export interface Service extends ServiceKey {
  /** The id in its own registry; opaque elsewhere. */
  readonly serviceId: string;
  readonly alias: string;
  readonly description: string;
  /** FRONT, MIDDLE or BACK. */
  readonly level: string;
  /** UP or DOWN. */
  readonly status: string;
  /** SDK, SIDECAR, PLATFORM, or empty. */
  readonly registerBy: string;
  readonly framework: { readonly name: string; readonly version: string } | undefined;
  readonly properties: StringMap;
  readonly tags: StringMap;
  /** In the registry's order, or else sorted by id. */
  readonly schemas: readonly Schema[];
  readonly paths: readonly ServicePath[];
  /** Only a ServiceCenter 1.x has one. */
  readonly accessList?: AccessList;
}

/** The content of a service without its identity. */
export const serviceContentFields = [
  'alias',
  'description',
  'level',
  'status',
  'registerBy',
  'framework',
  'properties',
  'tags',
  'schemas',
  'paths',
] as const satisfies readonly (keyof Service)[];

export type InstanceStatus = 'UP' | 'DOWN' | 'STARTING' | 'OUTOFSERVICE' | 'TESTING';

/** How a registry learns that an instance is alive. */
export interface HealthCheck {
  /** `push`: the instance renews its lease; `pull`: the registry asks. */
  readonly mode: 'push' | 'pull';
  readonly port: number;
  /** Seconds. */
  readonly interval: number;
  /** Renewals that may be missed; the lease is interval × (times + 1) seconds. */
  readonly times: number;
  readonly url: string;
}

export interface DataCenterInfo {
  readonly name: string;
  readonly region: string;
  readonly availableZone: string;
}

/** An instance of a service in one registry. Ids are only unique within a service. */
export interface Instance {
  readonly serviceId: string;
  readonly instanceId: string;
  /** In order, with their schemes and queries (`rest://10.0.0.1:8080?sslEnabled=true`). */
  readonly endpoints: readonly string[];
  readonly hostName: string;
  readonly status: InstanceStatus;
  readonly properties: StringMap;
  readonly healthCheck: HealthCheck | undefined;
  readonly dataCenterInfo: DataCenterInfo | undefined;
  /** The version of the service, as the registry copies it onto the instance; informative. */
  readonly version: string;
}

/** Returns the length of an instance's lease in seconds (`servicecenter.md §5`: default push 30/3). */
export function leaseSecondsOf(instance: Pick<Instance, 'healthCheck'>): number {
  const check = instance.healthCheck;
  return check === undefined || check.mode === 'pull' ? 120 : check.interval * (check.times + 1);
}

/** Returns the six parts of a service's identity as one string, for maps and messages. */
export function serviceKeyText(key: ServiceKey): string {
  const { domain, project, environment, app, name, version } = key;
  return [domain, project, environment, app, name, version].map(withoutBars).join('|');
}

/** Returns `withoutVersion` of the text of a key, which all instances of a service ask for in turn. */
export const versionlessKey = memoised((key: ServiceKey) => withoutVersion(serviceKeyText(key)));

export function accessRuleText({ type, attribute, pattern }: AccessRule): string {
  return JSON.stringify([type, attribute, pattern]);
}

export function isSameAccessList(
  left: Pick<Service, 'accessList'>,
  right: Pick<Service, 'accessList'>,
): boolean {
  const textOf = ({ accessList }: typeof left) => accessList?.rules.map(accessRuleText).join();
  return textOf(left) === textOf(right);
}

export function isSameKey(left: ServiceKey, right: ServiceKey): boolean {
  return (
    left.name === right.name &&
    left.version === right.version &&
    left.app === right.app &&
    left.environment === right.environment &&
    left.project === right.project &&
    left.domain === right.domain
  );
}

/** The reverse of `serviceKeyText`. Missing parts are empty. */
export function parseServiceKey(keyText: string): ServiceKey {
  const [domain = '', project = '', environment = '', app = '', name = '', version = ''] = keyText
    .split('|')
    .map((part) => part.replaceAll(/¦[¦!]/g, (escape) => (escape === '¦!' ? '|' : '¦')));
  return { domain, project, environment, app, name, version };
}

/** Escapes the separator, so that `a|b` and `c` do not give the same text as `a` and `b|c`. */
function withoutBars(part: string): string {
  if (!/[|¦]/.test(part)) return part;
  return part.replaceAll('¦', '¦¦').replaceAll('|', '¦!');
}

/** Returns the part of a `serviceKeyText` that all versions of a service have in common. */
export function withoutVersion(keyText: string): string {
  return keyText.slice(0, keyText.lastIndexOf('|'));
}

/** Returns a service as people call it: `shop/orders 1.0.0`, with its environment if it has one. */
export function serviceTitle({ app, name, version, environment }: ServiceKey): string {
  return `${app}/${name} ${version}${environment === '' ? '' : ` (${environment})`}`;
}

/** Returns `scheme://host:port` of an endpoint. */
export function withoutParameters(endpoint: string): string {
  const query = endpoint.indexOf('?');
  return query === -1 ? endpoint : endpoint.slice(0, query);
}

/** Returns where an instance listens: its endpoints without their parameters, as one text. Empty if it has none. */
export function addressText({ endpoints }: Pick<Instance, 'endpoints'>): string {
  return endpoints.map(withoutParameters).sort().join(' ');
}
