// Tells a later run whether the cluster's store was restored. Versions do not: they soon overtake the former ones, and a
// restore usually raises them. But the store keeps some minutes of history, which must contain the last write that we saw.

import { storedHistory, type ServerHistory } from '../../assemble.ts';
import type { RegistryMemory } from '../../driver.ts';
import type { Client } from './client.ts';
import type { Named } from './resource-watch.ts';

export class SliceHistory {
  /** The EndpointSlice that was written last, with its version. */
  latest: ServerHistory | undefined;

  saw({ metadata: { namespace, name, uid, resourceVersion } }: Named): void {
    const position = Number(resourceVersion);
    if (position > (this.latest?.position ?? 0))
      this.latest = { run: `${namespace}/${name}/${uid}`, position };
  }
}

/** Returns the `latest` of the last run if the store still has that write. */
export async function confirmedHistory(
  client: Pick<Client, 'probe'>,
  memory: RegistryMemory | undefined,
): Promise<ServerHistory | undefined> {
  const stored = storedHistory(memory?.witnesses);
  if (stored === undefined) return undefined;
  const [namespace = '', name = '', uid] = stored.run.split('/');
  const resourceVersion = String(stored.position);
  const query = new URLSearchParams({
    fieldSelector: `metadata.name=${name}`,
    resourceVersion,
    resourceVersionMatch: 'Exact',
  });
  const answer = await client.probe(
    `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices?${query.toString()}`,
  );
  const { items } = Object(answer.ok ? answer.value : {}) as {
    readonly items?: readonly Partial<Named>[] | null;
  };
  const found = items?.[0]?.metadata;
  return found?.resourceVersion === resourceVersion && found.uid === uid ? stored : undefined;
}
