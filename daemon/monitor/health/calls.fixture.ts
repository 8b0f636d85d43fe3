// Working calls with Shanghai, for tests to change.

import type { CallRequest } from '../../model/call-consent.ts';
import type { CallTraffic } from '../../model/calls.ts';
import type { CalledSite, ImportedCalls } from '../../sync/types.ts';
import { subjectAt } from '../../sync/views/rule-inventory.fixture.ts';

const site = 'shanghai';
const orders = subjectAt('', 'shop/orders 1');

export function calledSite(isAllowed = true): CalledSite {
  return {
    site,
    services: [{ ...orders.service, isAllowed }],
    ports: 1,
    copies: 1,
    outOfService: 0,
    withoutPort: 0,
  };
}

export function importedCalls(more: Partial<ImportedCalls> = {}): ImportedCalls {
  return {
    isAvailable: true,
    address: '10.0.0.5',
    remoteNative: undefined,
    hasDubboOnLoopback: false,
    freePorts: 999,
    restingPorts: 0,
    failedPorts: 0,
    sites: [calledSite()],
    ...more,
  };
}

export function traffic(more: Partial<CallTraffic> = {}): CallTraffic {
  return {
    site,
    direction: 'out',
    open: 1,
    results: { connected: 5 },
    sentBytes: 200,
    receivedBytes: 1_000,
    connectMs: 50,
    ...more,
  };
}

export function requestFor(subjects = [orders], isAllowed = false): CallRequest {
  const addresses = [{ address: '192.168.1.10:8080', refusal: 'not-listed' }] as const;
  const services = subjects.map(({ service }) => ({
    service,
    rule: undefined,
    isRequested: true,
    isAllowed,
    addresses,
  }));
  return { site, services, forbidden: [] };
}
