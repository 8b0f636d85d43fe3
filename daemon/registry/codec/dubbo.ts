// The metadata keys that Dubbo writes to registries.

import type { StringMap } from '../../model/service.ts';

/** Property of a service whose providers speak Dubbo: `interface:version:group`, the name that its consumers ask for. */
export const dubboServiceKey = 'dubbo-service';

/**
 * Whether Dubbo 3 registered a whole application, in addition to its interfaces. Consumers cannot call it by its name.
 */
export function isDubboApplication(properties: StringMap): boolean {
  return properties['dubbo.metadata.revision'] !== undefined;
}

/** The interface of a provider; `undefined`: these are not the properties of one. */
export function interfaceIn({ side, interface: name }: StringMap): string | undefined {
  return side === 'provider' && name !== undefined && /^[\w$.]+$/.test(name) ? name : undefined;
}
