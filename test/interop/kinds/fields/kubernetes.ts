// Every field of a Service and its EndpointSlice. Two namespaces of one server stand for the clusters.

import { defaultAddress } from '../../../../daemon/registry/drivers/kubernetes/find-context.ts';
import { startApiServer } from '../../kubernetes/api-server.ts';
import { clientsOf } from '../../kubernetes/programs.ts';
import { kubernetesMissing } from '../../servers/servers.ts';
import type { FieldCase } from './pair.ts';

const namespaces = ['shop', 'apps'] as const;
const port = { name: 'web', protocol: 'TCP', appProtocol: 'http' };
/** These decide how calls from outside reach the cluster, or which pods are listed. */
const ofCluster = {
  type: 'LoadBalancer',
  selector: { app: 'orders' },
  externalIPs: ['203.0.113.7'],
  externalTrafficPolicy: 'Local',
  loadBalancerIP: '203.0.113.8',
  loadBalancerClass: 'example.test/balancer',
  loadBalancerSourceRanges: ['198.51.100.0/24'],
  allocateLoadBalancerNodePorts: true,
  publishNotReadyAddresses: true,
};
const service = {
  metadata: { name: 'orders', labels: { lane: 'blue' }, annotations: { owner: 'shop' } },
  spec: {
    ...ofCluster,
    ports: [{ ...port, port: 80, targetPort: 8080 }],
    sessionAffinity: 'ClientIP',
    sessionAffinityConfig: { clientIP: { timeoutSeconds: 60 } },
    internalTrafficPolicy: 'Local',
    trafficDistribution: 'PreferClose',
  },
};
const placement = {
  hostname: 'orders-0',
  nodeName: 'node',
  targetRef: { kind: 'Pod', name: 'orders-0' },
};
const slice = {
  metadata: { name: 'orders-1', labels: { 'kubernetes.io/service-name': 'orders' } },
  addressType: 'IPv4',
  ports: [{ ...port, port: 8080 }],
  endpoints: [
    {
      ...placement,
      zone: 'north-1',
      hints: { forZones: [{ name: 'north-1' }] },
      addresses: ['192.0.2.7'],
      conditions: { ready: true, serving: true, terminating: false },
    },
  ],
};

const servicesIn = (namespace: string) => `/api/v1/namespaces/${namespace}/services`;
const slicesIn = (namespace: string) =>
  `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices`;
const named = [
  'labels',
  'annotations',
  'sessionAffinityConfig',
  'internalTrafficPolicy',
  'trafficDistribution',
];

export const kubernetes: FieldCase = {
  kind: 'kubernetes',
  missing: kubernetesMissing,
  named: {
    ...Object.fromEntries(named.map((field) => [field, field])),
    'slice.endpoints.0.zone': 'zone',
    'slice.endpoints.0.hints': 'hints',
  },
  exempt: {
    'identifies the entry': ['slice.metadata'],
    'belongs to its cluster': [
      ...Object.keys(ofCluster),
      ...['clusterIP', 'clusterIPs', 'healthCheckNodePort', 'ports.0.nodePort'],
      ...Object.keys(placement).map((field) => `slice.endpoints.0.${field}`),
    ],
    'the slice has the port, and the Service its protocol': [
      'ports.0.targetPort',
      'slice.ports.0.appProtocol',
    ],
  },
  async start(own) {
    const server = own(await startApiServer());
    const { kubeconfig } = own(await clientsOf(server));
    return {
      sites: namespaces.map((namespace) => ({
        address: defaultAddress,
        options: { kubeconfig, namespace, namespaces: [namespace], address: 'pod', isolate: false },
      })),
      async register() {
        for (const name of namespaces)
          await server.call('POST', '/api/v1/namespaces', { metadata: { name } });
        await server.call('POST', servicesIn('shop'), service);
        await server.call('POST', slicesIn('shop'), slice);
      },
      async read(side) {
        const { metadata, spec } = (await server.call(
          'GET',
          `${servicesIn(namespaces[side])}/orders`,
        )) as typeof service;
        const query = 'labelSelector=kubernetes.io/service-name%3Dorders';
        const { items } = (await server.call('GET', `${slicesIn(namespaces[side])}?${query}`)) as {
          items: unknown[];
        };
        return {
          ...spec,
          labels: metadata.labels,
          annotations: metadata.annotations,
          slice: items[0],
        };
      },
    };
  },
};
