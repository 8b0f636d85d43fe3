// The id of a service contains its name, and the parts of its key that differ from the defaults,
// such as `orders:1.2.0:shop` (registry/codec/service-ids.ts). This keeps ids short, because other
// registries store them as the origin of a copy.

import type { ServiceKey, StringMap } from '../../../model/service.ts';
import { dubboServiceKey } from '../../codec/dubbo/metadata.ts';
import { identityKeys } from '../../codec/metadata-keys.ts';
import { createServiceIds, defaultKey } from '../../codec/service-ids.ts';

const { version, app, environment, domain, project } = identityKeys;
const ids = createServiceIds<{ readonly name: string }>({
  keys: { version, app, environment, domain, project },
  defaultKeyAt: ({ name }) => ({ ...defaultKey, name }),
  textsOf: ({ name }) => [name],
  placeIn: ([name = '']) => ({ name }),
});

export function serviceIdOf(key: ServiceKey): string {
  return ids.serviceIdOf({ name: key.name, key });
}

/** Returns the name of the service with this id. */
export function nameIn(serviceId: string): string {
  return ids.parseServiceId(serviceId)?.name ?? '';
}

// Control characters, and those that ZooKeeper itself rejects (PathUtils.java).
// oxlint-disable-next-line no-control-regex
const refusedInNames = /[/\u0000-\u001f\u007f-\u009f\ud800-\uf8ff\ufff0-\uffff]/;

/** Returns true if the text can be the name of a node without encoding. */
export function isNodeName(text: string): boolean {
  return text !== '' && text !== '.' && text !== '..' && !refusedInNames.test(text);
}

/** Returns what consumers ask for. A Nacos has a Dubbo service under the name `providers:interface:version:group`. */
export function consumerNameOf({
  name,
  properties,
}: {
  readonly name: string;
  readonly properties?: StringMap;
}): string {
  return properties?.[dubboServiceKey] ?? name.replace(/^providers:/, '');
}
