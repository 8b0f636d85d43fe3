// What a server reports about itself: version, settings and its own service (servicecenter.md §3, §13).

import { hostname } from 'node:os';
import { maxBodyBytes } from './http.ts';
import { heartbeatBatch, registerInstance } from './instances.ts';
import type { Registry } from './registry.ts';
import { ownServiceName } from './govern.ts';
import { createService } from './services.ts';

export interface ServerFacts {
  readonly build: Readonly<Record<string, string>>;
  readonly peerUrl: string;
  readonly selfRegister: boolean;
  startedMs: number;
  /** Set after the server has registered itself. */
  ownServiceId: string | undefined;
  ownInstanceId: string | undefined;
}

/** Returns the facts for the dialect of the registry. */
export function serverFacts(registry: Registry, selfRegister: boolean): ServerFacts {
  const version = registry.context.dialect === '2.x' ? '2.0.0' : '0.0.1';
  return {
    build: {
      version,
      buildTag: 'lab',
      goVersion: 'none',
      os: process.platform,
      arch: process.arch,
    },
    peerUrl: 'http://127.0.0.1:2380',
    selfRegister,
    startedMs: 0,
    ownServiceId: undefined,
    ownInstanceId: undefined,
  };
}

/** Returns the answer to `GET /registry/version`. */
export function describeServer(
  registry: Registry,
  facts: ServerFacts,
): { readonly config: object } & Readonly<Record<string, unknown>> {
  const { limits } = registry.context.quotas;
  return {
    ...facts.build,
    apiVersion: '4.0.0',
    config: {
      maxHeaderBytes: 32_768,
      maxBodyBytes,
      enablePProf: false,
      enableCache: registry.context.cacheEnabled,
      enableRBAC: false,
      sslEnabled: 'false',
      selfRegister: facts.selfRegister,
      cacheTTL: 0,
      schemaDisable: false,
      plugins: {
        quota: { name: 'buildin', rule: 100, ...limits },
        registry: { name: 'embeded_etcd' },
      },
    },
  };
}

/** Registers the server's own service and a new instance, as `self_register = 1` does at each start. */
export function registerOwnService(registry: Registry, facts: ServerFacts, url: string): void {
  const tenant = { domain: 'default', project: 'default' };
  const who = 'registry';
  const service = {
    serviceName: ownServiceName,
    alias: ownServiceName,
    environment: 'production',
    schemas: ['servicecenter.grpc.api.ServiceCtrl', 'servicecenter.grpc.api.ServiceInstanceCtrl'],
    properties: { allowCrossApp: 'true' },
  };
  facts.ownServiceId = createService(registry.context, tenant, { service }, who);
  facts.ownInstanceId = registerInstance(
    registry.context,
    tenant,
    facts.ownServiceId,
    { hostName: hostname().slice(0, 64), endpoints: [`rest://${new URL(url).host}/`] },
    who,
  );
}

/** Does nothing after a loss of data. */
export function renewOwnInstance(registry: Registry, facts: ServerFacts): void {
  const own = { serviceId: facts.ownServiceId, instanceId: facts.ownInstanceId };
  heartbeatBatch(registry.context, { domain: 'default', project: 'default' }, [own], 'registry');
}
