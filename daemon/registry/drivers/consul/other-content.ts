// Finds what a Consul holds beside the services that the syncer reads: configuration, and the other namespaces of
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

interface Sources {
  /** Without a namespace, returns the API for the driver's own. */
  readonly apiIn: (namespace: string | undefined) => ConsulApi;
  readonly namespace: string | undefined;
  readonly tools: Tools;
  readonly signal: AbortSignal;
}

export async function otherContent(sources: Sources): Promise<readonly OtherContent[]> {
  const { apiIn, namespace, signal } = sources;
  const configuration = async (of: string | undefined, name: string) => {
    const keys = unlessDenied(await apiIn(of).keys(configPrefix, signal), name);
    // A key that ends with a slash is a folder.
    const isUsed = keys?.some((key) => !key.endsWith('/'));
    return contentAt('configuration', name, isUsed);
  };
  const found = [...(await configuration(namespace, configPrefix))];
  const namespaces = unlessDenied(await apiIn(undefined).namespaces(signal), 'namespaces');
  if (namespaces === undefined) return [...found, { kind: 'unreadable', name: 'namespaces' }];
  for (const other of namespaces.filter((each) => each !== (namespace ?? 'default'))) {
    found.push(
      ...contentAt('instances', other, await hasApplications(sources, other)),
      ...(await configuration(other, `${other}:${configPrefix}`)),
    );
  }
  return found;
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
