// Ids of services. Nacos identifies a service by namespace, group and name, without a version. Ids
// look like `orders`, or `orders:shop::1.2.3:production` (registry/codec/service-ids.ts).

import { chassisVersionKey } from '../../../model/frameworks.ts';
import type { ServiceKey, StringMap } from '../../../model/service.ts';
import { dubboGroupKey, dubboServiceKey } from '../../codec/dubbo/metadata.ts';
import { createServiceIds, defaultKey, type ServiceIds } from '../../codec/service-ids.ts';
import { hasStamp, identityKeys } from './metadata-keys.ts';
import type { NacosInstance, ServiceLocation } from './wire.ts';

/** A service, as its id describes it. */
export interface Identity {
  readonly location: ServiceLocation;
  readonly key: ServiceKey;
}

/** Dubbo registers an interface as `providers:<interface>:<version>:<group>`. */
export const providersPrefix = 'providers:';
export const defaultGroup = 'DEFAULT_GROUP';
const defaultProject = 'default';
/** What Nacos accepts as a group (docs/protocols/nacos.md, "Checks"). */
export const groupPattern = /^[\w.:-]{1,128}$/;

/** Returns a location or an instance as it is meant with this value of the option `group`. */
export function withOwnGroup<T extends ServiceLocation>(location: T, ownGroup = defaultGroup): T {
  return ownGroup === defaultGroup ? location : { ...location, ownGroup };
}

export function isInOwnGroup({ group, ownGroup = defaultGroup }: ServiceLocation): boolean {
  return group === ownGroup;
}

export type NacosIds = ServiceIds<Pick<Identity, 'location'>>;

/** Only parsing needs the option `group`: an id stays the same when that changes, and stands for another key. */
export function idsWith(ownGroup: string): NacosIds {
  return createServiceIds<Pick<Identity, 'location'>>({
    keys: identityKeys,
    // A group corresponds to an app.
    defaultKeyAt: ({ location }) => ({
      ...defaultKey,
      project: location.project,
      name: location.name,
      app: isInOwnGroup(location) ? defaultKey.app : location.group,
    }),
    textsOf: ({ location: { project, group, name } }) => [
      name,
      group === defaultGroup ? '' : group,
      project === defaultProject ? '' : project,
    ],
    placeIn([name = '', group = '', project = '']) {
      if (name === '') return undefined;
      const location = { project: project || defaultProject, group: group || defaultGroup, name };
      return { location: withOwnGroup(location, ownGroup) };
    },
  });
}

const ids = idsWith(defaultGroup);
export const { identityMetadata, serviceIdOf, parseServiceId, locate } = ids;

/** Returns the service of an instance with this location and metadata. */
export function identityOf(
  { project, group, name, ownGroup }: ServiceLocation,
  metadata: StringMap,
): Identity {
  return ids.identityOf({ location: withOwnGroup({ project, group, name }, ownGroup) }, metadata);
}

/**
 * Returns where to create a service. `projects` are those with a namespace. A Dubbo service is
 * created where its consumers look for it: in the group that a rule names, or else in `ownGroup`.
 */
export function identityFor(
  service: ServiceKey & { readonly properties?: StringMap },
  projects: readonly string[],
  ownGroup = defaultGroup,
): Identity {
  const { domain, project, environment, app, name, version, properties } = service;
  const ofDubbo = properties?.[dubboServiceKey];
  const group = ofDubbo === undefined ? app : (properties?.[dubboGroupKey] ?? defaultKey.app);
  const accepted = groupPattern.test(group) ? group : defaultGroup;
  const location = {
    project: projects.includes(project) ? project : (projects[0] ?? defaultProject),
    group: group === defaultKey.app ? ownGroup : accepted,
    name: ofDubbo === undefined ? name : providersPrefix + ofDubbo,
  };
  return {
    location: withOwnGroup(location, ownGroup),
    key: { domain, project, environment, app, name, version },
  };
}

/**
 * Returns why Nacos rejects this name of a service, or `undefined` if it does not (docs/protocols/nacos.md,
 * "Checks").
 */
export function nameProblem(name: string): string | undefined {
  if (name === '') return 'it is empty';
  if (name.length > 512) return `it has ${name.length} characters, at most 512 are taken`;
  if (/[\s\u4e00-\u9fa5]/.test(name)) return 'white space and Chinese characters are refused';
  if (name.startsWith('@') || name.includes('@@')) return "a leading '@' and '@@' separate groups";
  return undefined;
}

/** java-chassis 3 has a key of its own for the version. Returns its instance with that where other frameworks have theirs. */
export function withChassisVersion(instance: NacosInstance): NacosInstance {
  const { metadata } = instance;
  const version = metadata[chassisVersionKey];
  if (version === undefined || hasStamp(metadata)) return instance;
  return { ...instance, metadata: { version, ...metadata } };
}
