// The settings of the driver, derived from its options.

import type { RegistryAccess } from '../../access.ts';
import type { OptionValuesOf } from '../../plugin/definition.ts';
import { withConsulAnnotations } from './consul-annotations.ts';
import type { KubeContext } from './kubeconfig.ts';
import { findContext } from './find-context.ts';
import type { Selection } from './left-out.ts';
import { siteLabel, type ServiceObject, type SliceObject } from './wire.ts';
import type { kubernetes } from './options.ts';
import { asObjectName, asServiceName } from './service-id.ts';

export type KubernetesOptions = OptionValuesOf<(typeof kubernetes)['options']>;

export interface Settings {
  readonly context: KubeContext;
  /** The name of this site, in the format of a label. */
  readonly site: string;
  /** The same with Latin letters only, for the name of the `Lease`. */
  readonly latinSite: string;
  /** Returns whether this site wrote a copy. */
  isOwn(copy: SliceObject): boolean;
  /** Parts of paths: an empty one for the whole cluster, or one for each namespace. */
  readonly scopes: readonly string[];
  scopeOf(namespace: string): string;
  /** Returns the namespace for copies of services with this app. */
  namespaceOf(app: string): string;
  /** The namespace of the `Lease`. */
  readonly home: string;
  readonly options: KubernetesOptions;
  /** Returns a Service as the options read it. */
  readonly interpret: (service: ServiceObject) => ServiceObject;
  /** Which Services other sites may see. */
  readonly selection: Selection;
}

/**
 * Returns the settings. Throws an error that says what is wrong with an option or the kubeconfig,
 * and how to correct it.
 */
export function settingsFrom(options: KubernetesOptions, registry: RegistryAccess): Settings {
  const context = findContext(options.kubeconfig, options.context, registry);
  const home = context.namespace ?? 'default';
  const target = options.namespace ?? home;
  const { namespaces } = options;
  // The namespaces that copies are written to have to be read, too. With `{app}` they can be any.
  const isWhole = namespaces.length === 0 || target.includes('{app}');
  const read = isWhole ? [] : [...new Set([...namespaces, home, target])];
  const labels = options.labels.map((pair): readonly [string, string] => {
    const at = pair.indexOf('=');
    if (at < 1) throw new Error(`labels: '${pair}' is no label: write name=value`);
    return [pair.slice(0, at), pair.slice(at + 1)];
  });
  const site = asServiceName(registry.cluster);
  const latinSite = asObjectName(registry.cluster);
  return {
    context,
    site,
    latinSite,
    // Earlier versions labelled copies with `latinSite`, which is `s` for every Chinese name.
    isOwn: ({ metadata }) => [site, latinSite].includes(metadata.labels[siteLabel] ?? ''),
    scopes: read.length === 0 ? [''] : read.map((name) => `/namespaces/${name}`),
    scopeOf: (namespace) => (read.length === 0 ? '' : `/namespaces/${namespace}`),
    namespaceOf: (app) => target.replaceAll('{app}', app),
    home,
    options,
    interpret: (service) =>
      options.consulAnnotations ? withConsulAnnotations(service, namespaces) : service,
    selection: { export: options.export, namespaces, labels },
  };
}
