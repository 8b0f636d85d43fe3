import { expect, it } from 'vitest';
import { serviceShape } from '../wire.ts';
import { withoutAddress, type Selection } from './left-out.ts';
import type { AddressContext } from './outside-address.ts';

const all: Selection = { export: 'all', namespaces: ['shop'], labels: [] };

interface Given {
  readonly annotations?: object;
  readonly selection?: Selection;
  readonly mode?: AddressContext['mode'];
}

function isInsideOnly(
  type: string,
  { annotations = {}, selection = all, mode = 'auto' }: Given = {},
): boolean | undefined {
  const metadata = { name: 'cache', namespace: 'shop', annotations };
  const service = serviceShape.parse({ metadata, spec: { type, ports: [{ port: 80 }] } });
  const unknown = () => undefined;
  const context = { mode, nodeAddress: 'external', nodes: unknown, ingresses: unknown } as const;
  return withoutAddress(service, selection, context).isInsideOnly;
}

it('takes a Service that is not meant to have an outside address for inside only', () => {
  expect(isInsideOnly('ClusterIP')).toBe(true);
  expect(isInsideOnly('ClusterIP', { mode: 'ingress' })).toBe(true);
  expect(isInsideOnly('NodePort', { mode: 'load-balancer' })).toBe(true);
  expect(isInsideOnly('LoadBalancer')).toBe(false);
});

it.each([
  { annotations: { 'servicecenter-syncer/export': 'true' } },
  { annotations: { 'servicecenter-syncer/address': 'ingress' } },
  { selection: { ...all, export: 'service-export' } as const },
  { selection: { ...all, labels: [['shared', 'yes']] } as const },
])('does not if its owner has asked for its export: %j', (asked) => {
  expect(isInsideOnly('ClusterIP', asked)).toBe(false);
});
