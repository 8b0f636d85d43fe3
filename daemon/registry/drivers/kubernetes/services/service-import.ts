// Supports the Multi-Cluster Services API, if it is installed. Each of our Services gets a
// ServiceImport, so that pods find applications of other sites as
// `orders.apps.svc.clusterset.local`, too.

import type { Result } from '../../../result.ts';
import type { Client } from '../client.ts';
import { isAppliedOver } from '../ownership.ts';
import {
  historyOf,
  manager,
  objectKey,
  owner,
  type Marks,
  type RawMetadata,
  type ServiceObject,
} from '../wire.ts';

const group = '/apis/multicluster.x-k8s.io';
/** If the cluster lacks the API, it is asked again after this time. */
const retryIntervalMs = 300_000;

/** Returns the path of the API in the version that this cluster prefers. */
export async function findMultiCluster(client: Client): Promise<Result<string>> {
  const found = await client.call('GET', group);
  if (!found.ok) return found;
  const { preferredVersion } = found.value as {
    readonly preferredVersion?: { readonly version?: string };
  };
  return { ok: true, value: `${group}/${preferredVersion?.version ?? 'v1alpha1'}` };
}

export interface ServiceImports {
  /**
   * Creates or updates the ServiceImport of one of our Services. Kubernetes removes it with the
   * Service.
   */
  sync(service: ServiceObject, signal: AbortSignal): Promise<void>;
  /** Notes that the Service with this key is gone. */
  forget(key: string): void;
}

interface Import {
  readonly metadata: RawMetadata;
}

export function createServiceImports(
  client: Client,
  marks: Marks,
  nowMs: () => number,
): ServiceImports {
  let api: string | undefined;
  let absentUntilMs = -Infinity;
  const lastWritten = new Map<string, string>();
  return {
    forget: (key) => void lastWritten.delete(key),
    async sync({ metadata, spec }, signal) {
      if (api === undefined) {
        if (nowMs() < absentUntilMs) return;
        const found = await findMultiCluster(client);
        if (found.ok) api = found.value;
        else absentUntilMs = nowMs() + retryIntervalMs;
      }
      const { namespace, name, uid } = metadata;
      const isHeadless = spec.clusterIP === 'None' || spec.clusterIP === undefined;
      const wanted = {
        type: isHeadless ? 'Headless' : 'ClusterSetIP',
        ...(isHeadless ? {} : { ips: [spec.clusterIP] }),
        ports: spec.ports.map((port) => ({
          name: port.name,
          port: port.port,
          protocol: port.protocol,
        })),
      };
      const json = JSON.stringify([uid, wanted]);
      const key = objectKey(metadata);
      if (api === undefined || lastWritten.get(key) === json) return;
      const folder = `${api}/namespaces/${namespace}/serviceimports`;
      const found = await client.call('GET', `${folder}/${name}`);
      const existing = found.ok ? (found.value as Import) : undefined;
      // It belongs to another tool.
      if (existing !== undefined && existing.metadata.labels?.[manager] !== owner) return;
      if (isAppliedOver(existing && historyOf(existing.metadata))) return;
      const body = {
        apiVersion: api.slice('/apis/'.length),
        kind: 'ServiceImport',
        metadata: {
          ...existing?.metadata,
          name,
          namespace,
          labels: { ...marks.labels, [manager]: owner },
          annotations: { ...existing?.metadata.annotations, ...marks.annotations },
          ownerReferences: [{ apiVersion: 'v1', kind: 'Service', name, uid }],
        },
        spec: wanted,
      };
      const written =
        existing === undefined
          ? await client.call('POST', folder, body, signal)
          : await client.call('PUT', `${folder}/${name}`, body, signal);
      if (written.ok) lastWritten.set(key, json);
    },
  };
}
