// Finds what a Consul holds beside the services that the syncer reads: keys, locks, prepared queries, its service mesh,
// and other datacenters, partitions and namespaces.

import type { Tools } from '../../assemble.ts';
import type { OtherContent } from '../../driver.ts';
import { contentAt, unlessDenied } from '../../other-content.ts';
import type { ConsulApi } from './api.ts';
import { stampIn, toolIn } from './codec.ts';
import type { ConsulSettings } from './options.ts';
import { serversName } from './service-id.ts';
import { isPlain, type ConsulInstance } from './wire.ts';

/** The default of Spring Cloud Consul. */
const configPrefix = 'config/';
/** The name for keys that the token may not list. */
const wholeStore = 'kv';

interface Sources {
  /** Without a namespace, returns the API for the driver's own. */
  readonly apiIn: (namespace: string | undefined) => ConsulApi;
  readonly settings: Pick<ConsulSettings, 'datacenter' | 'partition' | 'namespace'>;
  readonly tools: Tools;
  readonly signal: AbortSignal;
}

export async function otherContent(sources: Sources): Promise<readonly OtherContent[]> {
  const { apiIn, settings, signal } = sources;
  const { datacenter, partition = 'default', namespace } = settings;
  const api = apiIn(namespace);
  const listed = async (
    what: Parameters<ConsulApi['listNames']>[0],
    kind: OtherContent['kind'],
    isRead: (name: string, index: number) => boolean = () => false,
  ): Promise<OtherContent[]> => {
    const names = unlessDenied(await api.listNames(what, signal), what);
    if (names === undefined) return [{ kind: 'unreadable', name: what }];
    const others = new Set(names.filter((name, index) => !isRead(name, index)));
    return Array.from(others, (name) => ({ kind, name: `${what}:${name}` }));
  };
  const found = [
    ...(await keysIn(api, '', signal)),
    // An application that waits for a lock has a session, and no key.
    ...(await listed('sessions', 'configuration')),
    ...(await listed('queries', 'configuration')),
    ...(await listed('mesh', 'configuration')),
    ...(await listed('datacenters', 'unreadable', (name, index) =>
      datacenter === undefined ? index === 0 : name === datacenter,
    )),
    ...(await listed('partitions', 'unreadable', (name) => name === partition)),
  ];
  const namespaces = unlessDenied(await api.listNames('namespaces', signal), 'namespaces');
  if (namespaces === undefined) return [...found, { kind: 'unreadable', name: 'namespaces' }];
  for (const other of namespaces.filter((each) => each !== (namespace ?? 'default'))) {
    found.push(
      ...contentAt('instances', other, await hasApplications(sources, other)),
      ...(await keysIn(apiIn(other), `${other}:`, signal)),
    );
  }
  return found;
}

/** Names the top level of the key/value store, because configuration and locks may be anywhere. */
async function keysIn(api: ConsulApi, label: string, signal: AbortSignal): Promise<OtherContent[]> {
  const config = unlessDenied(await api.keys(configPrefix, signal), configPrefix);
  const top = unlessDenied(await api.keys('', signal), wholeStore);
  const others = (top ?? [wholeStore]).filter((key) => key !== configPrefix);
  const kind = top === undefined ? 'unreadable' : 'configuration';
  return [
    // A key that ends with a slash is a folder.
    ...contentAt(
      'configuration',
      label + configPrefix,
      config?.some((key) => !key.endsWith('/')),
    ),
    ...others.map((key): OtherContent => ({ kind, name: label + key })),
  ];
}

async function hasApplications(
  { apiIn, tools, signal }: Sources,
  namespace: string,
): Promise<boolean | undefined> {
  const api = apiIn(namespace);
  // An entry stays in the catalog after its application has ended.
  const isLive = (each: ConsulInstance): boolean =>
    isPlain(each) &&
    each.checks.every(({ status }) => status !== 'critical') &&
    (stampIn(each) ?? toolIn(each, tools)) === undefined;
  const names = unlessDenied(await api.names(), namespace);
  if (names === undefined) return undefined;
  for (const name of names.value.keys()) {
    if (name === serversName) continue;
    const isUsed = unlessDenied(await api.service(name, { signal }), name)?.value.some(isLive);
    if (isUsed !== false) return isUsed;
  }
  return false;
}
