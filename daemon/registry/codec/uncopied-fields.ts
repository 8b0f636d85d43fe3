// Fields that consumers at home read, and that no copy gets. Only the origin knows them, so it names them in a property. Pure.

import type { ViewDifference } from '../../model/consumer-view.ts';
import { because } from '../../model/reason.ts';
import type { StringMap } from '../../model/service.ts';
import { uncopiedKey } from '../../model/stamp.ts';

/** The named ports of a Consul instance besides its default one: `grpc:9090,admin:9901`. */
export const namedPortsKey = 'consul-ports';

/** Consul's fields with further ports, as a site without `further-addresses` names them. */
const portField = /^(Ports\.|TaggedAddresses\.(http|grpc)s?$)/;

/** The fields that an origin only leaves out below `further-addresses`. */
const furtherField = /^(TaggedAddresses\.|secureHealthCheckUrl$)/;

/** Returns the property that names the fields in use, by their names in the registry; nothing if none is. */
export function uncopiedProperty(inUse: Readonly<Record<string, boolean>>): StringMap {
  const fields = Object.keys(inUse).filter((field) => inUse[field]);
  return fields.length === 0 ? {} : { [uncopiedKey]: fields.join(',') };
}

/** Marks the name of a secret among the fields. */
const secretPrefix = 'secret:';

/** Returns the properties with the names of the secrets that their origin has taken out. */
export function withSecretNames(properties: StringMap, names: Iterable<string>): StringMap {
  // In a rule, `?` matches the comma.
  const added = Array.from(names, (name) => secretPrefix + name.replaceAll(',', '?')).sort();
  const fields = [properties[uncopiedKey] ?? [], added].flat();
  return { ...properties, [uncopiedKey]: fields.join(',') };
}

export function secretNamesIn({ [uncopiedKey]: fields }: StringMap): readonly string[] {
  const secrets = fields?.split(',').filter((field) => field.startsWith(secretPrefix)) ?? [];
  return secrets.map((field) => field.slice(secretPrefix.length));
}

/** Returns the difference that the lack of these secrets makes; none without any. */
export function secretDifferences(names: readonly string[]): readonly ViewDifference[] {
  if (names.length === 0) return [];
  const reason = because('view-secrets', { names: [...new Set(names)].sort().join(', ') });
  return [{ kind: 'incomplete', reason }];
}

/** Consumers of another kind of registry read none of these fields, but they lack the ports, too. */
export function uncopiedDifferences(
  { [uncopiedKey]: fields, [namedPortsKey]: ports }: StringMap,
  isSameKind: boolean,
): readonly ViewDifference[] {
  const found: ViewDifference[] = [];
  if (ports !== undefined) {
    const reason = because('view-named-ports', { ports: ports.replaceAll(',', ', ') });
    found.push({ kind: isSameKind ? 'changed' : 'incomplete', reason });
  }
  const missed = (fields?.split(',') ?? []).filter(
    (field) => !field.startsWith(secretPrefix) && (isSameKind || portField.test(field)),
  );
  if (missed.length > 0) {
    const later = missed.filter((field) => furtherField.test(field)).join(', ');
    const reason = because('view-fields-missing', {
      fields: missed.join(', '),
      ...(later !== '' && { later }),
    });
    found.push({ kind: 'incomplete', reason });
  }
  return found;
}
