// The URLs of a copy's pages. Monitors call them, and Spring Boot Admin fails on an instance without one for its health.

import type { StringMap } from '../../../model/service.ts';
import { readAddress } from '../../../support/address.ts';
import type { Address } from './endpoints.ts';
import type { EurekaInstance } from './wire.ts';

type PageUrls = Pick<
  EurekaInstance,
  'homePageUrl' | 'statusPageUrl' | 'healthCheckUrl' | 'secureHealthCheckUrl'
>;

/** Returns the URLs of the original, with the host that consumers call in place of `hostAtHome`. */
export function pageUrlsOf(
  original: PageUrls,
  hostAtHome: string,
  address: Address,
  properties: StringMap,
): PageUrls {
  const moved = (url: string): string => {
    const { scheme, host, port, rest } = readAddress(url);
    if (url === '' || host.toLowerCase() !== hostAtHome.toLowerCase()) return url;
    return `${scheme}${address.hostName}${port === '' ? '' : `:${port}`}${rest}`;
  };
  const hasHealth = original.healthCheckUrl !== '' || original.secureHealthCheckUrl !== '';
  return {
    homePageUrl: moved(original.homePageUrl),
    statusPageUrl: moved(original.statusPageUrl),
    healthCheckUrl: hasHealth
      ? moved(original.healthCheckUrl)
      : usualHealthUrl(address, properties),
    secureHealthCheckUrl: moved(original.secureHealthCheckUrl),
  };
}

/** Returns the URL that Spring Boot Admin assumes at all other registries. */
function usualHealthUrl({ hostName, port, securePort }: Address, properties: StringMap): string {
  const valid = (key: string, pattern: RegExp): string | undefined =>
    pattern.exec(properties[key] ?? '')?.[0];
  const [scheme, own] = securePort.enabled ? ['https', securePort] : ['http', port];
  const number = valid('management.port', /^\d{1,5}$/) ?? own.number;
  const base = valid('management.context-path', /^[\w./-]+$/) ?? 'actuator';
  const page = valid('health.path', /^[\w./-]+$/) ?? 'health';
  return `${scheme}://${hostName}:${number}${`/${base}/${page}`.replaceAll(/\/+/g, '/')}`;
}
