// Eureka has applications and instances, but no services in our sense. An id looks like `ORDERS`,
// or `ORDERS:shop:Orders:1.2.3:production` (registry/codec/service-ids.ts).

import type { ServiceKey, StringMap } from '../../../model/service.ts';
import { breaksGateways } from '../../codec/gateway-names.ts';
import { identityKeys } from '../../codec/metadata-keys.ts';
import { createServiceIds, defaultKey } from '../../codec/service-ids.ts';
import { isServiceName } from '../../codec/virtual-addresses.ts';

/** A service, as its id describes it. */
export interface Identity {
  /** The name of the application in Eureka, in upper case. */
  readonly app: string;
  readonly key: ServiceKey;
}

const usualKeyAt = ({ app }: Pick<Identity, 'app'>): ServiceKey => ({
  ...defaultKey,
  name: app.toLowerCase(),
});

const ids = createServiceIds<Pick<Identity, 'app'>>({
  keys: identityKeys,
  defaultKeyAt: usualKeyAt,
  textsOf: ({ app }) => [app],
  placeIn: ([app = '']) => (app === '' || app !== app.toUpperCase() ? undefined : { app }),
});
export const { identityMetadata, serviceIdOf, parseServiceId, locate } = ids;

/**
 * Returns the service of an instance with this application and metadata. `vip` is the virtual
 * address of a native, which is the name that consumers ask for.
 */
export function identityOf(app: string, metadata: StringMap, vip = ''): Identity {
  const defaults = usualKeyAt({ app });
  return ids.identityOf({ app }, metadata, {
    ...defaults,
    name: nameIn(vip, app) ?? defaults.name,
  });
}

/**
 * Returns the first name in a virtual address. Returns `undefined` if consumers of another kind
 * could not ask for it (Netflix' own default is `host:port`), or if it is only the application's
 * name in upper case.
 */
function nameIn(vip: string, app: string): string | undefined {
  const [first = ''] = vip.split(',', 1);
  const name = first.trim();
  return isServiceName(name) && name !== app && name !== unnamed ? name : undefined;
}

/** Spring Cloud writes this for an application without a name. */
const unnamed = 'unknown';

/**
 * Returns the identity of a service that does not exist yet. Its application has the name of the
 * service. A service from another Eureka, where `originId` is its id, keeps its application, unless
 * a rule has renamed it, or that name breaks gateways.
 */
export function identityFor(key: ServiceKey, originId = ''): Identity {
  const origin = parseServiceId(originId);
  const isKept = origin?.key.name === key.name && !breaksGateways(origin.app);
  return { app: isKept ? origin.app : key.name.toUpperCase(), key };
}
