// Reads the annotations of consul-k8s' catalog sync on a Service (`registry.options.consulAnnotations`), so that nobody
// has to rewrite them. Our own annotations take precedence.

import { consulPrefix, manager, owner, type ServiceObject } from '../wire.ts';

/** The values that Go's `ParseBool` accepts. consul-k8s ignores any other. */
const truthy = new Set(['1', 't', 'T', 'true', 'TRUE', 'True']);
const falsy = new Set(['0', 'f', 'F', 'false', 'FALSE', 'False']);
const metaPrefix = `${consulPrefix}meta-`;

/** Returns the Service with what these annotations say. `namespaces` are those that may export; empty means all. */
export function withConsulAnnotations(
  service: ServiceObject,
  namespaces: readonly string[],
): ServiceObject {
  const { metadata } = service;
  const { annotations, labels, namespace } = metadata;
  const read = (name: string): string => annotations[consulPrefix + name]?.trim() ?? '';
  // The Services that we create have this annotation too, and an application may take one over.
  const sync = labels[manager] === owner ? '' : read('sync');
  // In consul-k8s, the annotation cannot open a namespace.
  const isAllowed = namespaces.length === 0 || namespaces.includes(namespace);
  const name = annotations.service === undefined ? read('name') : '';
  const weight = /^\d{1,5}$/.test(read('weight')) ? Number(read('weight')) : 0;
  const tags = read('tags')
    .split(/(?<!\\),/)
    .map((tag) => tag.replaceAll('\\,', ',').trim())
    .filter((tag) => tag !== '');
  const meta = Object.entries(annotations).flatMap(([key, value]) =>
    key.startsWith(metaPrefix) ? [[key.slice(metaPrefix.length), value] as const] : [],
  );
  return {
    ...service,
    metadata: {
      ...metadata,
      annotations: {
        ...(falsy.has(sync) && { export: 'false' }),
        ...(truthy.has(sync) && isAllowed && { export: 'true' }),
        ...(name !== '' && { service: name }),
        ...annotations,
      },
    },
    consul: {
      tags: name === '' ? {} : { 'consul-service-name': name },
      port: annotations.port === undefined ? read('port') : '',
      // A copy in a Consul gets its tags and weights from these two properties.
      properties: {
        ...Object.fromEntries(meta),
        ...(tags.length > 0 && { 'consul-tags': JSON.stringify(tags) }),
      },
      balancerProperties: weight > 1 ? { 'consul-weights': `${weight}/1` } : {},
    },
  };
}

/** Returns the ports to export: only the one that `service-port` gives, by its name or as a number. */
export function withConsulPort<Port extends { readonly name: string; readonly port: number }>(
  { consul }: ServiceObject,
  ports: readonly Port[],
): readonly Port[] {
  const wanted = consul?.port ?? '';
  if (wanted === '') return ports;
  const number = /^\d{1,5}$/.test(wanted) ? Number(wanted) : undefined;
  const found = ports.find(({ name, port }) => name === wanted || port === number);
  if (found !== undefined) return [found];
  const [first] = ports;
  const isPort = number !== undefined && number >= 1 && number <= 65_535;
  return isPort && first !== undefined ? [{ ...first, port: number }] : ports;
}
