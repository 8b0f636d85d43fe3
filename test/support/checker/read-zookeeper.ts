// Reads what consumers of Spring Cloud find in a ZooKeeper, in the format of the checker. It shares only the plain
// ZooKeeper client with the product. daemon/registry/drivers/zookeeper/README.md documents the nodes.

import { ZooKeeperClient } from '../../../daemon/registry/drivers/zookeeper/client/client.ts';
import { ZooKeeperError } from '../../../daemon/registry/drivers/zookeeper/client/protocol.ts';
import { commonContent, idText, keyText, saidVersion } from './common-words.ts';
import { addService, impliedService } from './implied-services.ts';
import {
  RegistryReadError,
  type FoundInstance,
  type FoundService,
  type RegistryContent,
} from './read-registry.ts';

type Json = Record<string, any>;
interface Node {
  readonly path: string;
  readonly json: Json;
  /** Changes with every write. */
  readonly revision: string;
}

const notes = '/servicecenter-syncer';

/** Reads all applications. */
export async function readZooKeeper(address: string): Promise<RegistryContent> {
  const client = new ZooKeeperClient({ servers: address });
  try {
    await client.connected(AbortSignal.timeout(10_000));
    return await read(client);
  } catch (error) {
    throw new RegistryReadError(0, `${address}: ${String(error)}`);
  } finally {
    await client.close();
  }
}

async function read(client: ZooKeeperClient): Promise<RegistryContent> {
  const services = new Map<string, FoundService>();
  const instances: FoundInstance[] = [];
  const forConsumers = new Map<string, string>();
  for (const { path, json, revision } of await nodesBelow(client, '/services', 2)) {
    if (path.includes('/syncer-copy-')) {
      forConsumers.set(path, revision);
      continue;
    }
    const { instance_status: _status, ...properties } = json.payload.metadata as Json;
    const version = saidVersion(properties);
    const serviceId = idText(json.name as string, [version === '0.0.1' ? '' : version]);
    const key = { app: 'default', name: json.name, version, environment: '' };
    addService(
      services,
      impliedService({ serviceId, key, content: undefined, originCluster: undefined }),
    );
    instances.push({
      serviceId,
      instanceId: json.id,
      hostName: json.address,
      status: 'UP',
      properties,
      endpoints: [`rest://${json.address}:${json.port}`],
      healthCheck: {},
      revision,
      dataCenterInfo: undefined,
    });
  }
  for (const { json } of await nodesBelow(client, `${notes}/services`, 1)) {
    const { serviceId, properties, ...service } = json.service as Json;
    if (services.has(serviceId)) continue;
    const common = commonContent(service);
    const key = keyText(service as Parameters<typeof keyText>[0]);
    services.set(serviceId, { serviceId, key, content: undefined, common, properties });
  }
  for (const { json, revision } of await nodesBelow(client, `${notes}/copies`, 2)) {
    const copy = json.copy as FoundInstance;
    const [, , name] = services.get(copy.serviceId)?.key.split('|') ?? [];
    // A copy counts only if consumers find it.
    const there = forConsumers.get(`/services/${name}/syncer-copy-${copy.instanceId}`);
    if (there === undefined) continue;
    const { dataCenterInfo } = copy;
    instances.push({ ...copy, dataCenterInfo, revision: `${revision} ${there}` });
  }
  return { services, instances };
}

/** Returns the nodes exactly `depth` levels below `folder`. */
async function nodesBelow(
  client: ZooKeeperClient,
  folder: string,
  depth: number,
): Promise<readonly Node[]> {
  const names = await client.children(folder).catch(unlessMissing([]));
  const found = await Promise.all(
    names.map(async (name): Promise<readonly Node[]> => {
      const path = `${folder}/${name}`;
      if (depth > 1) return nodesBelow(client, path, depth - 1);
      const node = await client.get(path).catch(unlessMissing(undefined));
      if (node === undefined) return [];
      const { data, stat } = node;
      const revision = `${stat.created}.${stat.version}`;
      return [{ path, json: JSON.parse(data.toString()) as Json, revision }];
    }),
  );
  return found.flat();
}

/** Returns a handler that replaces the error for a missing node: it may disappear while it is being read. */
function unlessMissing<T>(instead: T): (error: unknown) => T {
  return (error) => {
    if (error instanceof ZooKeeperError && error.code === -101) return instead;
    throw error;
  };
}
