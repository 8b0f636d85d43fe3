// Consul has names and instances, but no services in our sense. An id looks like `orders`, or
// `orders:shop::1.2.3:production` (registry/codec/service-ids.ts).

import type { ServiceKey, StringMap } from '../../../model/service.ts';
import { identityKeys } from '../../codec/metadata-keys.ts';
import { createServiceIds, defaultKey } from '../../codec/service-ids.ts';

/** A service, as its id describes it. */
export interface Identity {
  /** The name in Consul. */
  readonly name: string;
  readonly key: ServiceKey;
}

const ids = createServiceIds<Pick<Identity, 'name'>>({
  keys: identityKeys,
  defaultKeyAt: ({ name }) => ({ ...defaultKey, name }),
  textsOf: ({ name }) => [name],
  placeIn: ([name = '']) => (name === '' ? undefined : { name }),
});
export const { identityMetadata, serviceIdOf, parseServiceId, locate } = ids;

/** Consul lists its own servers under this name. They are no application. */
export const serversName = 'consul';

/** Returns the service of an instance with this name and metadata. */
export const identityOf = (name: string, metadata: StringMap): Identity =>
  ids.identityOf({ name }, metadata);

/** Returns the identity of a service that does not exist yet. */
export function identityFor(key: ServiceKey): Identity {
  const { domain, project, environment, app, name, version } = key;
  return { name, key: { domain, project, environment, app, name, version } };
}
