// Ids of services. Nacos identifies a service by namespace, group and name, without a version. Ids
// look like `orders`, or `orders:shop::1.2.3:production` (registry/codec/service-ids.ts).

import type { ServiceKey, StringMap } from '../../../model/service.ts';
import { dubboGroupKey, dubboServiceKey } from '../../codec/dubbo/metadata.ts';
import { createServiceIds, defaultKey } from '../../codec/service-ids.ts';
import { identityKeys } from './metadata-keys.ts';
import type { ServiceLocation } from './wire.ts';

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
const groupPattern = /^[\w.:-]{1,128}$/;

const ids = createServiceIds<Pick<Identity, 'location'>>({
  keys: identityKeys,
  // A group corresponds to an app.
  defaultKeyAt: ({ location: { project, group, name } }) => ({
    ...defaultKey,
    project,
    name,
    app: group === defaultGroup ? defaultKey.app : group,
  }),
  textsOf: ({ location: { project, group, name } }) => [
    name,
    group === defaultGroup ? '' : group,
    project === defaultProject ? '' : project,
  ],
  placeIn([name = '', group = '', project = '']) {
    if (name === '') return undefined;
    return { location: { project: project || defaultProject, group: group || defaultGroup, name } };
  },
});
export const { identityMetadata, serviceIdOf, parseServiceId, locate } = ids;

/** Returns the service of an instance with this location and metadata. */
export function identityOf(
  { project, group, name }: ServiceLocation,
  metadata: StringMap,
): Identity {
  return ids.identityOf({ location: { project, group, name } }, metadata);
}

/**
 * Returns where to create a service. `projects` are those with a namespace. A Dubbo service is
 * created where its consumers look for it: in the group that a rule names, or else in the default one.
 */
export function identityFor(
  service: ServiceKey & { readonly properties?: StringMap },
  projects: readonly string[],
): Identity {
  const { domain, project, environment, app, name, version, properties } = service;
  const ofDubbo = properties?.[dubboServiceKey];
  const group = ofDubbo === undefined ? app : (properties?.[dubboGroupKey] ?? '');
  return {
    location: {
      project: projects.includes(project) ? project : (projects[0] ?? defaultProject),
      group: groupPattern.test(group) && group !== 'default' ? group : defaultGroup,
      name: ofDubbo === undefined ? name : providersPrefix + ofDubbo,
    },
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
