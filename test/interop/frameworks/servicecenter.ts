// A ServiceCenter, and what operators do there. It is a lab unless SERVICECENTER_BIN names a server.

import { registryUnavailable, startRegistry } from '../../support/registry.ts';
import type { Deployment, Registry } from './framework.ts';

interface Service {
  readonly serviceId: string;
  readonly serviceName: string;
  readonly version: string;
}

export async function startServiceCenter(): Promise<Registry> {
  const isReal = registryUnavailable('servicecenter') === undefined;
  const { url, close } = await startRegistry(isReal ? 'servicecenter' : 'lab');
  return { kind: 'servicecenter', url, port: Number(new URL(url).port), close };
}

export async function setStatus(deployment: Deployment, status: string): Promise<void> {
  for (const url of await instancesOf(deployment))
    await ask('PUT', `${url}/status?value=${status}`);
}

/** Removes an instance as the end of its lease would, which takes go-chassis two minutes. */
export async function endLease(deployment: Deployment): Promise<void> {
  for (const url of await instancesOf(deployment)) await ask('DELETE', url);
}

/** Outside of development, ServiceCenter takes another contract for a version only after this. */
export async function deleteService(registry: Registry, name: string): Promise<void> {
  for (const url of await versionsOf(registry, name)) await ask('DELETE', `${url}?force=true`);
}

/** Gives a service the contract of another one. */
export async function copyContract(registry: Registry, from: string, to: string): Promise<void> {
  const [source] = await versionsOf(registry, from, '1.0.0');
  const { schema } = await ask<{ schema: string }>('GET', `${source}/schemas/who`);
  for (const url of await versionsOf(registry, to))
    await ask('PUT', `${url}/schemas/who`, { schema, summary: 'copied' });
}

async function versionsOf({ url }: Registry, name: string, only?: string): Promise<string[]> {
  const list = `${url}/v4/default/registry/microservices`;
  const { services = [] } = await ask<{ services?: Service[] }>('GET', list);
  return services
    .filter(({ serviceName, version }) => serviceName === name && version === (only ?? version))
    .map(({ serviceId }) => `${list}/${serviceId}`);
}

async function instancesOf({ registry, name, port }: Deployment): Promise<string[]> {
  const found: string[] = [];
  for (const url of await versionsOf(registry, name)) {
    const { instances = [] } = await ask<{
      instances?: { instanceId: string; endpoints?: string[] }[];
    }>('GET', `${url}/instances`);
    const own = instances.filter(({ endpoints }) => endpoints?.[0]?.includes(`:${port}`));
    found.push(...own.map(({ instanceId }) => `${url}/instances/${instanceId}`));
  }
  return found;
}

async function ask<Answer>(method: string, url: string, body?: object): Promise<Answer> {
  const headers = { 'x-domain-name': 'default' };
  const answer = await fetch(url, { method, headers, ...(body && { body: JSON.stringify(body) }) });
  const text = await answer.text();
  if (!answer.ok) throw new Error(`${method} ${url}: ${text}`);
  return JSON.parse(text || '{}') as Answer;
}
