// The names of a Dubbo service, whichever registry it comes from. A Nacos calls it `providers:interface:version:group`.
// The driver of ZooKeeper calls it `interface` or `interface-group`, and keeps the parts in a property. Pure.

import type { Service } from '../../model/service.ts';
import { dubboServiceKey } from '../../registry/codec/dubbo/metadata.ts';

export type Named = Pick<Service, 'name'> & Partial<Pick<Service, 'properties'>>;

const prefix = 'providers:';

/** Whether this is the name that Dubbo gives a service at a Nacos. */
export function isLongName(name: string): boolean {
  return name.startsWith(prefix);
}

export function isDubbo({ name, properties }: Named): boolean {
  return properties?.[dubboServiceKey] !== undefined || isLongName(name);
}

/** Returns `providers:interface:version:group`, without empty parts at its end, for a service of Dubbo. */
export function dubboName({ name, properties }: Named): string | undefined {
  const parts = properties?.[dubboServiceKey];
  const full = parts === undefined ? name : `${prefix}${parts}`;
  return isLongName(full) ? full.replace(/:{1,2}$/, '') : undefined;
}

/** Returns the interface of a Dubbo service. */
export function interfaceOf(service: Named): string | undefined {
  return dubboName(service)?.split(':', 2)[1];
}

/** Returns a text that is equal for all services that any registry may give the same name. */
export function roughName(service: Named): string {
  return (interfaceOf(service) ?? service.name)
    .toUpperCase()
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}]/gu, '');
}

/** Returns the names by which people know a service: its own, then its interface if that is another one. */
export function namesOf(service: Named): readonly string[] {
  const { name } = service;
  const other = interfaceOf(service) ?? name;
  return other === name ? [name] : [name, other];
}

/**
 * Returns the names that `match.service` of a rule is compared with. Another site can claim any interface in a property,
 * so a rule includes a service by its interface only if the name shows that interface, too.
 */
export function namesInRules(service: Named, action: 'include' | 'exclude'): readonly string[] {
  const names = namesOf(service);
  const [name = '', other] = names;
  if (other === undefined || action === 'exclude') return names;
  const isShown = `${name}:`.startsWith(`${prefix}${other}:`) || name.startsWith(`${other}-`);
  return isShown && other.includes('.') ? names : [name];
}
