// What the tests in this folder share: a real Consul, its applications, and a driver whose reports are recorded.

import { onTestFinished } from 'vitest';
import type { Instance, Service } from '../../../daemon/model/service.ts';
import { driver as consulDriver } from '../../../daemon/registry/drivers/consul/index.ts';
import type { RegistryMemory, ServiceRef } from '../../../daemon/registry/driver.ts';
import { sampleService, value } from '../../contract/native-application.ts';
import type { ObservedDriver } from '../../contract/observed-driver.ts';
import { skipNote } from '../../support/missing.ts';
import { copyUnder, never, runDriver } from '../driver-under-test.ts';
import { consulMissing } from '../servers/servers.ts';
import { consulNative, type ConsulNative } from './consul-native.ts';
import { startConsul, type ConsulOptions, type ConsulServer } from './consul-server.ts';

export { copyUnder, never };

/** Only reached if something never happens, even on a busy machine. */
export const limitMs = 60_000;

export const missing = skipNote(consulMissing);

export async function server(options?: ConsulOptions): Promise<ConsulServer> {
  const started = await startConsul(options);
  onTestFinished(() => started.close());
  return started;
}

export function nativeAt(url: string): ConsulNative {
  const native = consulNative(url);
  onTestFinished(() => native.close());
  return native;
}

export function driverAt(
  url: string,
  options: object = {},
  memory?: RegistryMemory,
): ObservedDriver {
  const defaults = { addresses: [url], cluster: 'north', requestTimeoutMs: 5_000 };
  return runDriver(consulDriver, { ...defaults, ...options }, memory);
}

export async function call(
  url: string,
  method: string,
  path: string,
  body?: object,
  token?: string,
) {
  const answer = await fetch(`${url}/v1${path}`, {
    method,
    ...(token === undefined ? {} : { headers: { 'x-consul-token': token } }),
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  });
  const text = await answer.text();
  return { status: answer.status, text };
}

export async function jsonAt<T>(url: string, path: string): Promise<T> {
  const { status, text } = await call(url, 'GET', path);
  if (status !== 200) throw new Error(`GET ${path}: ${status} ${text}`);
  return JSON.parse(text) as T;
}

/** Returns the ids of all services on the node of our copies. */
export async function entriesOf(url: string, node = 'syncer-north'): Promise<readonly string[]> {
  const { Services } = await jsonAt<{ Services: { ID: string }[] | null }>(
    url,
    `/catalog/node-services/${node}`,
  );
  return (Services ?? []).map(({ ID }) => ID);
}

/** Creates a service with `count` copies. */
export async function withCopies(
  observed: ObservedDriver,
  count: number,
  change: Partial<Instance> = {},
): Promise<{
  readonly ref: ServiceRef;
  readonly service: Service;
  readonly copies: readonly Instance[];
}> {
  const service = sampleService();
  const { serviceId } = value(await observed.driver.ensureService(service, 'south', never));
  const copies = Array.from({ length: count }, () => copyUnder(serviceId, change));
  const results = await Promise.all(
    copies.map((copy) => observed.driver.putInstance(service, copy, never)),
  );
  for (const result of results) value(result);
  return { ref: { domain: 'default', project: 'default', serviceId }, service, copies };
}
