// Replaces values that a ServiceCenter does not accept with the nearest valid ones, and keeps the
// originals in the properties. The limits are those of its validators, which are the same in 1.4.8
// and 2.2.0.

import type { Instance, Service, ServiceKey, StringMap } from '../../../model/service.ts';
import { readServiceStamp } from '../../../model/stamp.ts';
import { hash52 } from '../../../support/hash.ts';
import { fitVersion } from '../../codec/fit-version.ts';

/** The properties for the originals. The identity of a service is restored from them. */
const originals = {
  environment: 'syncer-environment',
  app: 'syncer-app',
  name: 'syncer-service',
  version: 'syncer-version',
  alias: 'syncer-alias',
  description: 'syncer-description',
} as const;
const hostKey = 'syncer-host-name';
const placeKey = 'syncer-data-center';

const environments = /^(development|testing|acceptance|production)?$/;
const namePattern = /^[a-zA-Z0-9]([\w.-]*[a-zA-Z0-9])?$/;

/** Returns `key` with values that the registry accepts. Different keys remain different. */
export function fitKey<K extends ServiceKey>(key: K): K {
  const { environment, app, name, version } = key;
  return {
    ...key,
    environment: environments.test(environment) ? environment : '',
    app: fitName(app, 160),
    name: fitName(name, 128),
    version: fitVersion(version),
  };
}

/** Returns one of our services with values that the registry accepts. */
export function fitService(service: Service): Service {
  const { level, status, registerBy, framework } = service;
  const fitted: Service = {
    ...fitKey(service),
    alias: service.alias.replaceAll(/[^\w.:-]/g, '-').slice(0, 128),
    description: cut(service.description, 256),
    level: /^(FRONT|MIDDLE|BACK)$/.test(level) ? level : '',
    status: /^(UP|DOWN)$/.test(status) ? status : '',
    registerBy: /^(SDK|SIDECAR|PLATFORM)$/.test(registerBy) ? registerBy : '',
    framework: framework && {
      name: framework.name === '' ? '' : fitName(framework.name, 64),
      version: cut(framework.version, 64),
    },
  };
  const kept: Record<string, string> = {};
  for (const field of Object.keys(originals) as (keyof typeof originals)[]) {
    if (fitted[field] !== service[field]) kept[originals[field]] = service[field];
  }
  return { ...fitted, properties: { ...service.properties, ...kept } };
}

/** Restores the original values if the service is ours. Any other service remains unchanged. */
export function restoreService(service: Service): Service {
  if (readServiceStamp(service.properties) === undefined) return service;
  const own: ReadonlySet<string> = new Set(Object.values(originals));
  const restored: Partial<Record<keyof typeof originals, string>> = {};
  for (const [field, key] of Object.entries(originals)) {
    const original = service.properties[key];
    if (original !== undefined) restored[field as keyof typeof originals] = original;
  }
  const properties = Object.fromEntries(
    Object.entries(service.properties).filter(([key]) => !own.has(key)),
  );
  return { ...service, ...restored, properties };
}

/**
 * Returns a copy with values that the registry accepts. If they are valid already, it remains
 * unchanged.
 */
export function fitInstance(copy: Instance): Instance {
  const { hostName, endpoints, dataCenterInfo: place } = copy;
  const host = cut(isFilled(hostName) ? hostName : hostOf(endpoints[0]) || 'unknown', 64);
  const placeFits =
    place === undefined ||
    [place.name, place.region, place.availableZone].every((part) => fitPlace(part) === part);
  if (host === hostName && placeFits && endpoints.every(isFilled)) return copy;
  const fittedPlace = place && {
    name: fitPlace(place.name),
    region: fitPlace(place.region),
    availableZone: fitPlace(place.availableZone),
  };
  const kept: StringMap = {
    ...(host === hostName || hostName === '' ? {} : { [hostKey]: hostName }),
    ...(placeFits ? {} : { [placeKey]: JSON.stringify(place) }),
  };
  return {
    ...copy,
    hostName: host,
    endpoints: endpoints.filter(isFilled),
    dataCenterInfo: fittedPlace,
    properties: Object.keys(kept).length === 0 ? copy.properties : { ...copy.properties, ...kept },
  };
}

function isFilled(text: string): boolean {
  return text.trim() !== '';
}

function fitName(name: string, length: number): string {
  if (name.length <= length && namePattern.test(name)) return name;
  const readable = name.replaceAll(/[^\w.-]+/g, '-').replace(/^[^a-zA-Z0-9]+/, '');
  const mark = hash52(name).toString(36);
  return readable === '' ? mark : `${readable.slice(0, length - mark.length - 1)}-${mark}`;
}

function fitPlace(text: string): string {
  return text.replaceAll(/[^\w.-]+/g, '-').slice(0, 128) || 'none';
}

/** Returns the beginning of the text, with `length` bytes at most. */
function cut(text: string, length: number): string {
  if (Buffer.byteLength(text) <= length) return text;
  let taken = text.slice(0, length);
  while (Buffer.byteLength(taken) > length) taken = taken.slice(0, -1);
  return taken;
}

function hostOf(endpoint: string | undefined): string {
  return endpoint !== undefined && URL.canParse(endpoint) ? new URL(endpoint).hostname : '';
}
