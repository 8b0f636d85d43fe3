// Finds what a Consul holds beside the services that the syncer reads: keys and locks, and the other namespaces of
// Consul Enterprise.

import type { Tools } from '../../assemble.ts';
import type { OtherContent } from '../../driver.ts';
import { contentAt, unlessDenied } from '../../other-content.ts';
import type { ConsulApi } from './api.ts';
import { stampIn, toolIn } from './codec.ts';
import { serversName } from './service-id.ts';
import { isPlain, type ConsulInstance } from './wire.ts';

/** The default of Spring Cloud Consul. */
const configPrefix = 'config/';
/** The name for keys that the token may not list. */
const wholeStore = 'kv';

interface Sources {
  /** Without a namespace, returns the API for the driver's own. */
  readonly apiIn: (namespace: string | undefined) => ConsulApi;
  readonly namespace: string | undefined;
  readonly tools: Tools;
  readonly signal: AbortSignal;
}

export async function otherContent(sources: Sources): Promise<readonly OtherContent[]> {
  const { apiIn, namespace, signal } = sources;
  const found = await keysIn(apiIn(namespace), '', signal);
  const namespaces = unlessDenied(await apiIn(undefined).namespaces(signal), 'namespaces');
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
