// The settings of the driver, derived from its options.

import type { RegistryAccess } from '../../access.ts';
import { readSettings } from '../../settings.ts';
import { withConsulAnnotations } from './exporting/consul-annotations.ts';
import type { KubeContext } from './kubeconfig.ts';
import { findContext } from './find-context.ts';
import type { Selection } from './exporting/left-out.ts';
import {
  lastAppliedKey,
  manager,
  prefix,
  serviceLabel,
  siteLabel,
  sliceManager,
  type Marks,
  type ServiceObject,
  type SliceObject,
} from './wire.ts';
import { kubernetes, type KubernetesOptions } from './options.ts';
import { asObjectName, asServiceName } from './service-id.ts';

/** Where Services of ours are created with the option `isolate`. */
const isolatedNamespace = 'imported';

const keyPattern =
  /^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?\/)?[a-zA-Z0-9]([-\w.]{0,61}[a-zA-Z0-9])?$/;
const labelValuePattern = /^([a-zA-Z0-9]([-\w.]{0,61}[a-zA-Z0-9])?)?$/;
/** These decide what an object is, and whose. */
const ownKeys = new Set([manager, sliceManager, serviceLabel, lastAppliedKey]);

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
  readonly marks: Marks;
  /** Returns a Service as the options read it. */
  readonly interpret: (service: ServiceObject) => ServiceObject;
  /** Which Services other sites may see. */
  readonly selection: Selection;
}

/** Returns the settings. Throws an error that says what is wrong and how to correct it. */
export function kubernetesSettings(given: unknown): Settings {
  const settings = readSettings(kubernetes, given);
  return settingsFrom(settings, settings);
}

/**
 * Returns the settings. Throws an error that says what is wrong with an option or the kubeconfig,
 * and how to correct it.
 */
export function settingsFrom(given: KubernetesOptions, registry: RegistryAccess): Settings {
  // No error, because the manifest adds `isolate` to sites whose own file names such a namespace. They get a warning.
  const options = { ...given, isolate: given.isolate && !isOfApplications(given.namespace) };
  const context = findContext(options.kubeconfig, options.context, registry);
  const home = context.namespace ?? 'default';
  const target = options.namespace ?? (options.isolate ? isolatedNamespace : home);
  const { namespaces } = options;
  // The namespaces that copies are written to have to be read, too. With `{app}` they can be any.
  const isWhole = namespaces.length === 0 || target.includes('{app}');
  const read = isWhole ? [] : [...new Set([...namespaces, home, target])];
  const labels = options.labels.map((pair) => splitPair('labels', pair));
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
    marks: {
      labels: marksIn(options, 'addLabels'),
      annotations: marksIn(options, 'addAnnotations'),
    },
    interpret: (service) =>
      options.consulAnnotations ? withConsulAnnotations(service, namespaces) : service,
    selection: { export: options.export, namespaces, labels },
  };
}

/** Returns whether a value of the option `namespace` puts copies among applications in any cluster. */
export function isOfApplications(namespace: string | undefined): boolean {
  return namespace === 'default' || namespace === '{app}';
}

function splitPair(option: string, pair: string): readonly [string, string] {
  const at = pair.indexOf('=');
  const kind = option === 'addAnnotations' ? 'annotation' : 'label';
  if (at < 1) throw new Error(`${option}: '${pair}' is no ${kind}: write name=value`);
  return [pair.slice(0, at), pair.slice(at + 1)];
}

function marksIn(
  options: KubernetesOptions,
  option: 'addLabels' | 'addAnnotations',
): Marks['labels'] {
  const pairs = options[option].map((pair) => splitPair(option, pair));
  const allowed = "up to 63 letters, digits, '-', '_' and '.'";
  for (const [key, value] of pairs) {
    if (ownKeys.has(key) || key.startsWith(prefix))
      throw new Error(`${option}: the syncer sets '${key}' itself: remove it`);
    if (!keyPattern.test(key))
      throw new Error(
        `${option}: '${key}' is no valid name: use ${allowed}, with an optional prefix such as example.com/`,
      );
    if (option === 'addLabels' && !labelValuePattern.test(value))
      throw new Error(`${option}: '${value}' is no valid value of a label: use ${allowed}`);
  }
  return Object.fromEntries(pairs);
}
