// What a consumer at a Nacos gets for a copy. Pure.

import type { ConsumerView, Defect, LookupScope, Target } from '../../../model/consumer-view.ts';
import { because } from '../../../model/reason.ts';
import type { Instance, Service, StringMap } from '../../../model/service.ts';
import { announces } from '../../codec/announced-protocol.ts';
import { httpTargetAt, keyValues, missingKeys, viewOf } from '../../codec/consumer-view.ts';
import {
  dubboGroupKey,
  dubboServiceKey,
  interfaceIn,
  stalePorts,
} from '../../codec/dubbo/metadata.ts';
import { mainEndpointOf } from '../../codec/endpoints.ts';
import { encodeInstance, normaliseInstance, weightOf } from './codec.ts';
import type { DubboLevels } from './dubbo-levels.ts';
import { dialOf } from './endpoints.ts';
import { interfaceSettingOf } from './fit.ts';
import { lengthOf, metadataLimit } from './metadata-keys.ts';
import type { NacosSettings } from './options.ts';
import { groupedName, mayPersist, type PersistenceSettings } from './persistence.ts';
import { defaultGroup, identityFor, nameProblem, type Identity } from './service-id.ts';
import type { ServiceStates } from './service-states.ts';
import { locationKey, type ServiceLocation } from './wire.ts';

const ordinaryKeyLength = 64;

/** What the driver has read. */
export interface Observed {
  readonly settings: PersistenceSettings;
  readonly states: Pick<ServiceStates, 'get'>;
  readonly levels: Pick<DubboLevels, 'bypassedBy'>;
  readonly mixesTypes?: boolean;
}

/** Without `observed`, the view is that at an empty Nacos. */
export function consumerViewAt(
  copy: Instance,
  service: Service,
  { projects, group }: Pick<NacosSettings, 'projects'> & Partial<Pick<NacosSettings, 'group'>>,
  observed?: Observed,
): ConsumerView {
  const identity = identityFor(service, projects, group);
  const { location } = identity;
  const held = normaliseInstance(copy);
  const namespace = location.project === 'default' ? '' : `${location.project}/`;
  const seen = {
    name: namespace + groupedName(location),
    target: targetAt(held),
    ...(hasLostGroup(service, location) && { isRenamed: true }),
  };
  const problem = nameProblem(location.name);
  return viewOf(
    copy,
    seen,
    problem === undefined ? undefined : unusable(because('view-nacos-name', { name: seen.name })),
    ...sizeDefects(copy, held, identity),
    otherProvider(held.properties, service),
    otherPorts(copy, service),
    copy.status === 'UP' && weightOf(held) === 0
      ? unusable(because('view-nacos-weight'))
      : undefined,
    ...(observed === undefined ? [] : observedDefects(held, location, observed)),
  );
}

/** Spring Cloud Alibaba looks in the group in which it registers. Dubbo's copies are put where its consumers look. */
export function scopeAt(
  service: Service,
  { projects, group }: Pick<NacosSettings, 'projects' | 'group'>,
): LookupScope {
  const { location } = identityFor(service, projects, group);
  return { tenant: location.project, environment: '', app: location.group, otherApps: 'by-name' };
}

const unusable = (reason: Defect['reason']): Defect => ({ effect: 'unusable', reason });
const changed = (reason: Defect['reason']): Defect => ({ effect: 'changed', reason });

/** Nacos has no field for the protocol. Consumers assume HTTP, unless the metadata names another, as Dubbo's does. */
function targetAt({ endpoints, properties }: Instance): Target | undefined {
  if (dialOf(endpoints) === undefined) return undefined;
  const main = mainEndpointOf(endpoints);
  if (main === undefined || main.overHttp || !announces(properties, main.scheme, main.port)) {
    return httpTargetAt(main);
  }
  return { host: main.host, port: main.port, protocol: main.scheme };
}

/** Returns whether the app should be the group, and Nacos does not accept it as one. */
function hasLostGroup({ app, properties }: Service, { group }: ServiceLocation): boolean {
  const wanted = dubboServiceKey in properties ? (properties[dubboGroupKey] ?? '') : app;
  return group === defaultGroup && !['', 'default', defaultGroup].includes(wanted);
}

function sizeDefects(copy: Instance, held: Instance, identity: Identity): readonly Defect[] {
  // Encoding is slow, and `normaliseInstance` has left room for the keys of an ordinary service.
  const isOrdinary = Object.values(identity.key).join('').length <= ordinaryKeyLength;
  if (held.properties === copy.properties && isOrdinary) return [];
  const length = lengthOf(encodeInstance(held, identity, undefined).metadata);
  if (length > metadataLimit) {
    return [unusable(because('view-nacos-too-large', { length, limit: metadataLimit }))];
  }
  const [wanted, kept] = [copy.properties, held.properties];
  const missing = missingKeys(wanted, kept);
  const merged = missing.filter((key) => {
    const setting = interfaceSettingOf(key, wanted);
    return setting !== undefined && kept[setting] === wanted[key];
  });
  // A value for the interface that all methods override may have been replaced.
  const dropped = missing.filter((key) => !merged.includes(key) && !Object.hasOwn(kept, key));
  const retries = dropped.filter((key) => /(^|\.)retries$/.test(key) && wanted[key] === '0');
  const others = dropped.filter((key) => !retries.includes(key));
  return (
    [
      ['view-nacos-retries', retries],
      ['view-metadata-dropped', others],
      ['view-nacos-merged', merged],
    ] as const
  ).flatMap(([code, keys]) => (keys.length === 0 ? [] : changed(because(code, keyValues(keys)))));
}

/** Older syncers name the service of a provider without its `default.version` and `default.group`. */
function otherProvider(properties: StringMap, service: Service): Defect | undefined {
  const named = service.properties[dubboServiceKey];
  const name = interfaceIn(properties);
  if (named === undefined || name === undefined) return undefined;
  const { version = '', group = '' } = properties;
  const provided = `${name}:${version}:${group}`;
  const isDefault = 'default.version' in properties || 'default.group' in properties;
  if (named === provided || !isDefault) return undefined;
  return unusable(because('view-nacos-other-provider', { named, provided }));
}

function otherPorts({ endpoints, properties }: Instance, { name }: Service): Defect | undefined {
  const dial = dialOf(endpoints);
  const ports = dial === undefined ? [] : stalePorts(properties, dial.port);
  if (ports.length === 0) return undefined;
  return changed(because('view-dubbo-ports', { ports: ports.join(', '), name }));
}

function observedDefects(
  copy: Instance,
  location: ServiceLocation,
  { settings, states, levels, mixesTypes = false }: Observed,
): readonly Defect[] {
  const state = states.get(locationKey(location));
  const name = groupedName(location);
  if (!mixesTypes && state?.persistent === 'with-natives' && !mayPersist(settings, location)) {
    return [unusable(because('view-nacos-persistent', { name }))];
  }
  if (copy.status !== 'UP') return [];
  const defects: Defect[] = [];
  const own = state?.copies.get(copy.instanceId);
  if (own !== undefined) {
    defects.push((own === 'shared' ? changed : unusable)(because(`view-nacos-${own}`, { name })));
  }
  const dial = interfaceIn(copy.properties) === undefined ? undefined : dialOf(copy.endpoints);
  const applications = dial === undefined ? [] : levels.bypassedBy(location, dial.ip);
  if (applications.length > 0) {
    const values = { applications: applications.join(', ') };
    defects.push(changed(because('view-nacos-application-level', values)));
  }
  return defects;
}
