// A Kubernetes and a lab, each with its daemon: Services and applications find each other. The daemon at the
// Kubernetes has only the permissions from the manifest in the manual.

import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { defaultAddress } from '../../../daemon/registry/drivers/kubernetes/find-context.ts';
import { startApplications, type Applications } from '../../support/application.ts';
import { startDaemon, type TestDaemon } from '../../support/daemon.ts';
import { skipNote } from '../../support/missing.ts';
import { poll } from '../../support/poll.ts';
import { startRegistry, type TestRegistry } from '../../support/registry.ts';
import { kubernetesMissing } from '../servers/servers.ts';
import { startApiServer, startLimitMs, type ApiServer } from './api-server.ts';
import { kubeconfigOf } from './fixture.ts';

/** Only reached if something never happens, even on a busy machine. */
const limitMs = 60_000;
const manifest = new URL('../../../docs/kubernetes/registry.yaml', import.meta.url);

interface KubeObject {
  readonly kind: string;
  readonly apiVersion: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
}
interface Slice extends KubeObject {
  readonly endpoints: readonly { readonly addresses: readonly string[] }[] | null;
}

const missing = skipNote(kubernetesMissing);

describe.skipIf(missing !== '')(`a Kubernetes site and a ServiceCenter site${missing}`, () => {
  let server: ApiServer;
  let center: TestRegistry;
  let applications: Applications;
  let south: TestDaemon;
  let north: TestDaemon;
  let folder: string;

  /** Applies the manifest, and returns a token for its service account. */
  const applyManifest = async (): Promise<string> => {
    for (const document of parseAllDocuments(await readFile(manifest, 'utf8'))) {
      const body = document.toJS() as KubeObject;
      const { namespace } = body.metadata;
      const group = body.apiVersion === 'v1' ? '/api/v1' : `/apis/${body.apiVersion}`;
      const part = namespace === undefined ? '' : `/namespaces/${namespace}`;
      const path = `${group}${part}/${body.kind.toLowerCase()}s?fieldValidation=Strict`;
      await server.call('POST', path, body);
    }
    const account = '/api/v1/namespaces/default/serviceaccounts/syncer/token';
    const { status } = (await server.call('POST', account, {
      spec: { expirationSeconds: 7_200 },
    })) as { readonly status: { readonly token: string } };
    return status.token;
  };

  beforeAll(async () => {
    [server, center] = await Promise.all([startApiServer(), startRegistry('lab')]);
    applications = startApplications(center.url);
    folder = await mkdtemp(join(tmpdir(), 'kubeconfig-'));
    const kubeconfig = join(folder, 'config');
    await writeFile(join(folder, 'token'), await applyManifest());
    await writeFile(kubeconfig, kubeconfigOf(server.port, 'default', { tokenFile: 'token' }));
    south = await startDaemon({ cluster: 'south', registries: [center.url] });
    north = await startDaemon({
      cluster: 'north',
      registries: [defaultAddress],
      join: [south.gossip],
      flags: ['--sc-plugin', 'kubernetes'],
      env: { KUBECONFIG: kubeconfig },
    });
  }, startLimitMs);

  afterAll(async () => {
    applications.stop();
    await Promise.all([south.stop(), north.stop()]);
    await Promise.all([server.close(), center.close()]);
    await rm(folder, { recursive: true });
  });

  /** Returns the addresses behind a Service, from the same source as kube-proxy and DNS. */
  const behind = async (name: string): Promise<readonly string[]> => {
    const selector = encodeURIComponent(`kubernetes.io/service-name=${name}`);
    const path = `/apis/discovery.k8s.io/v1/namespaces/imported/endpointslices?labelSelector=${selector}`;
    const { items } = (await server.call('GET', path)) as { readonly items: readonly Slice[] };
    return items.flatMap(({ endpoints }) =>
      (endpoints ?? []).flatMap(({ addresses }) => addresses),
    );
  };
  const atCenter = async (name: string): Promise<readonly string[]> => {
    const registry = `${center.url}/v4/default/registry`;
    const headers = { 'x-domain-name': 'default' };
    const { services } = (await (await fetch(`${registry}/microservices`, { headers })).json()) as {
      readonly services?: { readonly serviceId: string; readonly serviceName: string }[];
    };
    const found = services?.find(({ serviceName }) => serviceName === name);
    if (found === undefined) return [];
    const path = `${registry}/microservices/${found.serviceId}/instances`;
    const answer = (await (await fetch(path, { headers })).json()) as {
      readonly instances?: readonly { readonly endpoints: readonly string[] }[];
    };
    return (answer.instances ?? []).flatMap(({ endpoints }) => endpoints);
  };

  let serviceId = '';
  let instanceId = '';
  const billing = {
    metadata: { name: 'billing', namespace: 'default' },
    spec: { type: 'LoadBalancer', selector: { app: 'billing' }, ports: [{ port: 8080 }] },
  };
  const balance = async (): Promise<void> => {
    const path = '/api/v1/namespaces/default/services';
    const made = (await server.call('POST', path, billing)) as KubeObject;
    const status = { loadBalancer: { ingress: [{ ip: '203.0.113.9' }] } };
    await server.call('PUT', `${path}/billing/status`, { ...made, status });
    await server.call('POST', '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices', {
      metadata: { name: 'billing-1', labels: { 'kubernetes.io/service-name': 'billing' } },
      addressType: 'IPv4',
      ports: [{ name: '', port: 80 }],
      endpoints: [{ addresses: ['10.1.0.1'], conditions: { ready: true } }],
    });
  };

  it('copy instances from the ServiceCenter to a Service that pods find', async () => {
    serviceId = await applications.service({ serviceName: 'Orders', version: '1.2.3' });
    instanceId = await applications.instance(serviceId, { properties: { team: 'blue' } });
    const addresses = await poll(async () => {
      const found = await behind('orders');
      return found.length > 0 ? found : undefined;
    }, limitMs);
    expect(addresses).toEqual(['10.1.2.3']);
    const made = await server.call('GET', '/api/v1/namespaces/imported/services/orders');
    expect(made).toMatchObject({
      spec: { type: 'ClusterIP', ports: [{ name: 'http', port: 80 }] },
    });
    // Spring Cloud Kubernetes reads these.
    await poll(async () => {
      const path = '/api/v1/namespaces/imported/endpoints/orders';
      return server.call('GET', path).catch(() => undefined);
    }, limitMs);
  });

  it('copy a Service to the ServiceCenter, with its external address', async () => {
    await balance();
    const endpoints = await poll(async () => {
      const found = await atCenter('billing');
      return found.length > 0 ? found : undefined;
    }, limitMs);
    expect(endpoints).toEqual(['rest://203.0.113.9:8080']);
  });

  it('remove nothing when the cluster restarts empty, and write its copies again', async () => {
    await server.replace();
    await writeFile(join(folder, 'token'), await applyManifest());
    await poll(async () => ((await behind('orders')).length === 1 ? true : undefined), 180_000);
    // Nobody has created the Service again yet.
    expect(await atCenter('billing')).toHaveLength(1);
  });

  it('copy a removal', async () => {
    await applications.remove(serviceId, instanceId);
    await poll(async () => ((await behind('orders')).length === 0 ? true : undefined), limitMs);
  });
});
