// Which protocols an instance speaks, as far as callers of one name have to agree on them. Pure.

import { serviceCenterKind } from '../../model/frameworks.ts';
import type { Instance } from '../../model/service.ts';
import { announcedEndpoints, withoutTls } from '../../registry/codec/announced-protocol.ts';
import { interfaceIn } from '../../registry/codec/dubbo/metadata.ts';
import {
  endpointPartsOf,
  mainEndpointOf,
  type EndpointParts,
} from '../../registry/codec/endpoints.ts';

export const http = 'http';
export const dubbo = 'dubbo';

// Shared, because each copy keeps its list.
const none: readonly string[] = [];
const onlyHttp: readonly string[] = [http];
/** The instances of a service come one after the other, and mostly speak the same. */
let latest = none;

/**
 * Returns the protocol of the main endpoint, then those of the others. It is empty if the instance fits in anywhere: `tcp`
 * leaves the protocol open, and the consumers of a Dubbo interface speak that of each provider.
 */
export function protocolsOf(
  instance: Pick<Instance, 'endpoints' | 'properties'>,
): readonly string[] {
  if (interfaceIn(instance.properties) !== undefined) return none;
  // A site with 0.5.0 exports every port of a Nacos, Consul or Eureka as `rest`.
  const endpoints = announcedEndpoints(instance);
  const main = mainEndpointOf(endpoints);
  if (main === undefined || main.scheme === 'tcp') return none;
  if (main.overHttp && endpoints.length === 1) return onlyHttp;
  const all = [main, ...endpoints.flatMap((endpoint) => endpointPartsOf(endpoint) ?? [])];
  const protocols = [...new Set(all.map(protocolAt))];
  if (protocols.join() !== latest.join()) latest = protocols;
  return latest;
}

function protocolAt({ scheme, overHttp }: EndpointParts): string {
  return overHttp ? http : scheme === 'tri' ? dubbo : withoutTls(scheme);
}

/** Returns those of an instance's protocols that callers at this kind of registry can get. */
export function protocolsAt(kind: string, protocols: readonly string[]): readonly string[] {
  const hasAllPorts = kind === serviceCenterKind || kind === 'kubernetes';
  return hasAllPorts || protocols.length < 2 ? protocols : protocols.slice(0, 1);
}

/**
 * Returns the main port if it hints at a protocol. HTTP is often only assumed, so two instances that share such a port
 * are taken for the same application, whatever their endpoints say.
 */
export function tellingPortOf({ endpoints }: Pick<Instance, 'endpoints'>): number | undefined {
  const port = mainEndpointOf(endpoints)?.port;
  return /^(80|443|8\d{3})$/.test(String(port)) ? undefined : port;
}

/** Among copies, HTTP keeps the name, because callers assume it: also at a ServiceCenter (`ignoresSchemes` in model/frameworks.ts). */
export function byPreference(one: string, other: string): number {
  return Number(other === http) - Number(one === http) || one.localeCompare(other, 'en');
}

export interface Speaker {
  readonly protocols: readonly string[];
  /** `tellingPortOf`. */
  readonly port: number | undefined;
}

/** A service is planned far more often than its natives change. */
const speakers = new WeakMap<Instance, Speaker>();

export function speakerOf(instance: Instance): Speaker {
  let speaker = speakers.get(instance);
  if (speaker === undefined) {
    speaker = { protocols: protocolsOf(instance), port: tellingPortOf(instance) };
    speakers.set(instance, speaker);
  }
  return speaker;
}
