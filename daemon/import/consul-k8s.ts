// Translates `syncCatalog` in the Helm values of consul-k8s. Missing keys have the defaults of the chart. Pure.

import { SyncerError } from '../../proto/errors.ts';
import { hostName } from '../config/values.ts';
import { bracketed } from '../support/address.ts';
import { fieldsOf, flagOf, listOf, textOf, type Fields } from './documents.ts';
import type { Release } from './helm-releases.ts';
import { differs, todo } from './setup.ts';
import type { ImportOptions, Note, Setup, Site, Transfer } from './setup.ts';
import { tracked } from './unread.ts';

const translatedKeys = [
  'enabled',
  'default',
  'toConsul',
  'toK8S',
  'k8sPrefix',
  'consulPrefix',
  'consulNamespaces',
  'k8sAllowNamespaces',
  'k8sDenyNamespaces',
  'k8sSourceNamespace',
  'addK8SNamespaceSuffix',
  'syncClusterIPServices',
  'syncLoadBalancerEndpoints',
  'nodePortSyncType',
  'ingress',
  'k8sTag',
  'consulNodeName',
  'aclSyncToken',
];
/** These describe the pod of consul-k8s, and not what it copies. */
const deploymentKeys = [
  'image',
  'priorityClassName',
  'nodeSelector',
  'affinity',
  'tolerations',
  'serviceAccount',
  'resources',
  'logLevel',
  'extraLabels',
  'annotations',
  'metrics',
  'consulWriteInterval',
  'cleanupNodeOnRemoval',
];
const nodePortTypes = ['ExternalFirst', 'ExternalOnly', 'InternalOnly'];
/** The name of the release and of its namespace in the installation guide of Consul. */
const usualName = 'consul';

/** The values, by their dotted keys. `asked` collects those of texts, flags and lists. */
function readerOf(values: Fields, asked = new Set<string>()) {
  const get = (key: string): unknown =>
    key.split('.').reduce<unknown>((value, name) => fieldsOf(value)[name], values);
  const use = (key: string): unknown => {
    asked.add(key);
    return get(key);
  };
  return {
    get,
    text: (key: string) => textOf(use(key)).trim(),
    flag: (key: string, fallback: boolean) => flagOf(use(key), key, fallback),
    /** In Helm, `null` removes the default. */
    list: (key: string, fallback: readonly string[]) =>
      get(key) === undefined ? fallback : listOf(use(key)).map(textOf).filter(Boolean),
  };
}
type Values = ReturnType<typeof readerOf>;

/** Throws `import.template` if placeholders make the values invalid, and otherwise notes them. */
export function setupOfConsulK8s(release: Release, options: ImportOptions): Setup {
  const asked = new Set<string>();
  const { get } = readerOf(release.values);
  const templated = () => [...asked].filter((key) => listOf(get(key)).some(isPlaceholder));
  try {
    const setup = translate(release, options, asked);
    return {
      ...setup,
      notes: [...setup.notes, ...templated().map((key) => differs('template', key))],
    };
  } catch (error) {
    const place = templated().join(', ');
    throw place === '' ? error : new SyncerError('import.template', { place }, error);
  }
}

/** Without quotes, YAML reads `{{ name }}` as a map whose key is a map. */
function isPlaceholder(value: unknown): boolean {
  return (
    /\{\{|\$\{/.test(textOf(value)) ||
    Object.keys(fieldsOf(value)).some((key) => key.startsWith('{'))
  );
}

function translate(release: Release, { paused }: ImportOptions, asked: Set<string>): Setup {
  const { fields, unread } = tracked(release.values);
  const values = readerOf(fields, asked);
  const notes = [...release.notes];
  const nothing = (reason: Note): Setup => ({
    tool: 'consul-k8s',
    sites: [],
    transfers: [],
    notes: [reason, ...notes],
  });
  const { text, flag } = values;
  const isEnabled =
    text('syncCatalog.enabled') === '-'
      ? flag('global.enabled', true)
      : flag('syncCatalog.enabled', false);
  if (!isEnabled && !paused) return nothing(differs('paused', 'syncCatalog.enabled'));
  const toK8s = flag('syncCatalog.toK8S', true);
  const toConsul = flag('syncCatalog.toConsul', true);
  if (!toK8s && !toConsul) return nothing(differs('no-direction', 'toConsul, toK8S'));
  const { allowed, denied } = toConsul ? namespacesOf(values, notes) : { allowed: [], denied: [] };
  if (toConsul && allowed?.length === 0) {
    const reason = differs('no-namespace', 'k8sAllowNamespaces, k8sDenyNamespaces');
    if (!toK8s) return nothing(reason);
    notes.push(reason);
  }
  const consul = consulSite(values, release, notes);
  const kubernetes: Site = {
    name: 'kubernetes',
    kind: 'kubernetes',
    addresses: [],
    credentials: {},
    options: {
      ...(toConsul ? exportOptions(values, allowed, notes) : {}),
      // Like the `ExternalName` Services of consul-k8s, a headless Service leaves the port to the caller.
      ...(toK8s ? { namespace: release.namespace ?? usualName, headless: true } : {}),
    },
  };
  notes.push(todo('kubeconfig', kubernetes.name));

  const transfers: Transfer[] = [];
  if (toConsul) {
    const suffix = flag('syncCatalog.addK8SNamespaceSuffix', true) ? '-{app}' : '';
    const common = {
      from: kubernetes,
      to: consul,
      label: 'toConsul',
      ...renaming(`${prefixOf(values, 'syncCatalog.consulPrefix')}{service}${suffix}`),
      // The annotation `service-name` replaces the prefix and the suffix as well.
      keepsName: { tag: { 'consul-service-name': '?*' } },
    };
    if (allowed === undefined) transfers.push({ ...common, match: {}, exceptApps: denied });
    for (const app of allowed ?? []) transfers.push({ ...common, match: { app } });
    const isCopied = (name: string): boolean => allowed?.includes(name) ?? !denied.includes(name);
    notes.push(
      ...['kube-system', 'kube-public'].filter(isCopied).map((name) => differs('system', name)),
    );
    notes.push(
      differs('k8s-tag', 'k8sTag, consulNodeName', { tag: text('syncCatalog.k8sTag') || 'k8s' }),
    );
  }
  if (toK8s) {
    const name = `${prefixOf(values, 'syncCatalog.k8sPrefix')}{service}`;
    transfers.push({ from: consul, to: kubernetes, label: 'toK8S', match: {}, ...renaming(name) });
    notes.push(differs('external-name', 'toK8S'));
    if (release.namespace === undefined) notes.push(todo('release-namespace', kubernetes.name));
  }
  const all = [...notes, ...notesOnUnread(release.values, unread())];
  return { tool: 'consul-k8s', sites: [kubernetes, consul], transfers, notes: all };
}

/** Gives the reason where it is known. */
function notesOnUnread({ syncCatalog }: Fields, paths: readonly string[]): readonly Note[] {
  const keys = Object.keys(fieldsOf(syncCatalog)).filter((key) => !translatedKeys.includes(key));
  const explained = new Set(keys.map((key) => `syncCatalog.${key}`));
  return [
    ...keys.map((key) => differs(deploymentKeys.includes(key) ? 'deployment' : 'unknown-key', key)),
    ...paths.filter((path) => !explained.has(path)).map((path) => differs('not-used', path)),
  ];
}

/** `allowed` is `undefined` for all namespaces. A denied namespace is never allowed. */
function namespacesOf({ text, list }: Values, notes: Note[]) {
  const denied = list('syncCatalog.k8sDenyNamespaces', ['kube-system', 'kube-public']);
  const single = text('syncCatalog.k8sSourceNamespace');
  const listed = single === '' ? list('syncCatalog.k8sAllowNamespaces', ['*']) : [single];
  // consul-k8s compares names exactly, so `team-*` matches no namespace there, and must match none here.
  const isName = (name: string): boolean => /^[a-z\d-]+$/.test(name);
  for (const name of [...listed.filter((one) => one !== '*'), ...denied]) {
    if (!isName(name)) notes.push(differs('not-a-namespace', name));
  }
  const allowed = [...new Set(listed)].filter((name) => isName(name) && !denied.includes(name));
  return { allowed: listed.includes('*') ? undefined : allowed, denied: denied.filter(isName) };
}

function exportOptions(
  { text, flag }: Values,
  allowed: readonly string[] | undefined,
  notes: Note[],
): Site['options'] {
  const key = 'syncCatalog.nodePortSyncType';
  const nodePorts = text(key) || 'ExternalFirst';
  if (!nodePortTypes.includes(nodePorts)) {
    const expected = nodePortTypes.join(', ');
    throw new SyncerError('import.wrong-value', { key, value: nodePorts, expected });
  }
  if (nodePorts === 'ExternalOnly') notes.push(differs('external-only', 'nodePortSyncType'));
  if (flag('syncCatalog.ingress.enabled', false)) notes.push(differs('ingress', 'ingress.enabled'));
  const hasClusterIps = flag('syncCatalog.syncClusterIPServices', true);
  const hasEndpoints = flag('syncCatalog.syncLoadBalancerEndpoints', false);
  const ofClusterIps = hasEndpoints ? 'pod' : 'auto-or-pod';
  const address = hasClusterIps ? ofClusterIps : 'auto';
  if (hasEndpoints)
    notes.push(differs('balancer-endpoints', 'syncLoadBalancerEndpoints', { address }));
  return {
    export: flag('syncCatalog.default', true) ? 'all' : 'annotated',
    consulAnnotations: true,
    ...(allowed === undefined || allowed.length === 0 ? {} : { namespaces: allowed }),
    address,
    nodeAddress: nodePorts === 'InternalOnly' ? 'internal' : 'external',
  };
}

function consulSite(values: Values, release: Release, notes: Note[]): Site {
  const { text, flag } = values;
  const name = 'consul';
  const hasTls = flag('global.tls.enabled', false);
  const isExternal = flag('externalServers.enabled', false);
  const addresses = consulAddresses(values, release, name, notes);
  if (hasTls && !flag('externalServers.useSystemRoots', false)) notes.push(todo('consul-ca', name));
  const hasAcls = flag('global.acls.manageSystemACLs', false);
  if (hasAcls || text('syncCatalog.aclSyncToken.secretName') !== '')
    notes.push(todo('token', name));
  const options: Record<string, string> = {};
  if (flag('global.adminPartitions.enabled', false)) {
    options.partition = text('global.adminPartitions.name') || 'default';
  }
  if (flag('global.enableConsulNamespaces', false)) {
    options.namespace =
      text('syncCatalog.consulNamespaces.consulDestinationNamespace') || 'default';
    if (flag('syncCatalog.consulNamespaces.mirroringK8S', true)) {
      notes.push(differs('mirroring', 'consulNamespaces.mirroringK8S', options));
    }
  }
  const serverName = hasTls && isExternal ? serverNameOf(values, notes) : undefined;
  return { name, kind: 'consul', addresses, credentials: {}, options, serverName };
}

/** The servers are those that the values name, or those that the agents join, or else the chart's own. */
function consulAddresses(
  { text, flag, list }: Values,
  release: Release,
  site: string,
  notes: Note[],
): string[] {
  const [scheme, usualPort] = flag('global.tls.enabled', false)
    ? ['https', '8501']
    : ['http', '8500'];
  const addressesIn = (key: string, port: string): string[] => {
    // An entry may have the port for gossip. It may also be a command (`exec=…`, `provider=…`) with secrets.
    const all = list(key, []).map((each) =>
      each.replace(/^(?:\[(.+)\]|([^:]+))(?::\d+)?$/, '$1$2'),
    );
    const hosts = all.filter((host) => /^[\w.-]+$|^[\da-f:]+$/i.test(host));
    if (hosts.length < all.length) notes.push(differs('bad-address', key));
    return [...new Set(hosts)].map((host) => `${scheme}://${bracketed(host)}:${port}`);
  };
  const isExternal = flag('externalServers.enabled', false);
  const external = isExternal
    ? addressesIn('externalServers.hosts', text('externalServers.httpsPort') || '8501')
    : [];
  if (external.length > 0) return external;
  const joined = addressesIn('client.join', usualPort);
  if (joined.length > 0) {
    notes.push(todo('consul-joined', site, { port: usualPort }));
    return joined;
  }
  const chart = text('nameOverride') || usualName;
  const prefix =
    text('fullnameOverride') || text('global.name') || `${release.name ?? usualName}-${chart}`;
  const address = `${scheme}://${prefix}-server.${release.namespace ?? usualName}.svc:${usualPort}`;
  const enabledBy = ['', '-'].includes(text('server.enabled'))
    ? 'global.enabled'
    : 'server.enabled';
  const hasServers = !isExternal && flag(enabledBy, true);
  notes.push(todo(hasServers ? 'consul-address' : 'consul-elsewhere', site, { address }));
  return [address];
}

function serverNameOf({ text }: Values, notes: Note[]): string | undefined {
  const key = 'externalServers.tlsServerName';
  if (hostName.safeParse(text(key)).success) return text(key);
  if (text(key) !== '') notes.push(differs('not-used', key));
  return undefined;
}

/** Braces would be placeholders in a rule. They come from a template that was not rendered. */
function prefixOf({ text }: Values, key: string): string {
  if (!/[{}]/.test(text(key))) return text(key);
  throw new SyncerError('import.wrong-value', { key, value: text(key), expected: 'a-z, 0-9, -' });
}

function renaming(service: string): Pick<Transfer, 'rename'> {
  return service === '{service}' ? {} : { rename: { service } };
}
