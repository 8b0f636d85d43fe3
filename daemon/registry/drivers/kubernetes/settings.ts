// The settings of the driver, derived from its options.

import type { RegistryAccess } from '../../access.ts';
import type { OptionValuesOf } from '../../plugin/definition.ts';
import { withConsulAnnotations } from './consul-annotations.ts';
import type { KubeContext } from './kubeconfig.ts';
import { findContext } from './find-context.ts';
import { siteLabel, type ServiceObject, type SliceObject } from './wire.ts';
import type { kubernetes } from './options.ts';
import { asObjectName, asServiceName, isSystemService } from './service-id.ts';

/** Labels of other tools, for what they have imported from elsewhere. */
const foreignLabels = [
  'consul',
  'fsm-connector-cloud-sourced-service',
  'mirror.linkerd.io/mirrored-service',
  'multicluster.kubernetes.io/service-name',
  'multicluster.kubernetes.io/service-imported',
];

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
  /**
   * Returns whether other sites may see a Service. `hasExport` returns whether it has a
   * ServiceExport.
   */
  isExported(service: ServiceObject, hasExport: () => boolean): boolean;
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
    isExported({ metadata, spec }, hasExport) {
      const { namespace, annotations } = metadata;
      if (spec.type === 'ExternalName' || isSystemService(metadata)) return false;
      if (foreignLabels.some((label) => metadata.labels[label] !== undefined)) return false;
      if (annotations.export !== undefined) return annotations.export === 'true';
      if (options.export === 'annotated') return false;
      if (options.export === 'service-export') return hasExport();
      if (namespaces.length > 0 && !namespaces.includes(namespace)) return false;
      return labels.every(([label, value]) => metadata.labels[label] === value);
    },
  };
}
