// A client of the registry's own API, as applications and consumers use it. The demo measures with
// it, so that no code of the syncer affects the result.

interface Found {
  readonly instanceId: string;
  readonly status: string;
  readonly properties?: Readonly<Record<string, string>>;
}

export interface RegistryClient {
  /** Registers an instance, and its service if that is new. */
  register(service: string, instanceId: string, endpoint: string): Promise<void>;
  /** Returns whether the registry knows the instance. */
  heartbeat(service: string, instanceId: string): Promise<boolean>;
  setStatus(service: string, instanceId: string, status: string): Promise<void>;
  setProperties(
    service: string,
    instanceId: string,
    properties: Readonly<Record<string, string>>,
  ): Promise<void>;
  remove(service: string, instanceId: string): Promise<void>;
  /** Returns the instances that a consumer gets for a service. Empty if it is unknown. */
  find(name: string): Promise<readonly Found[]>;
}

const callMs = 5_000;

/** Returns the client of one registry. Calls reject with the registry's own words. */
export function createRegistryClient(url: string, heartbeatSeconds: number): RegistryClient {
  const base = `${url}/v4/default/registry`;
  const call = async (method: string, path: string, body?: object): Promise<unknown> => {
    const response = await ask(`${base}${path}`, {
      method,
      headers: { 'content-type': 'application/json', 'x-domain-name': 'default' },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text}`);
    return text === '' ? {} : (JSON.parse(text) as unknown);
  };
  const ids = new Map<string, string>();
  const instancesOf = (service: string): string => `/microservices/${ids.get(service)}/instances`;
  const at = (service: string, instanceId: string): string =>
    `${instancesOf(service)}/${instanceId}`;
  return {
    async register(serviceName, instanceId, endpoint) {
      const service = { serviceName, appId: 'demo', version: '1.0.0' };
      const answer = await call('POST', '/microservices', { service });
      ids.set(serviceName, (answer as { serviceId: string }).serviceId);
      const instance = {
        instanceId,
        hostName: instanceId,
        endpoints: [endpoint],
        healthCheck: { mode: 'push', interval: heartbeatSeconds, times: 3 },
      };
      await call('POST', instancesOf(serviceName), { instance });
    },
    async heartbeat(service, instanceId) {
      const response = await ask(`${base}${at(service, instanceId)}/heartbeat`, {
        method: 'PUT',
        headers: { 'x-domain-name': 'default' },
      });
      await response.text();
      return response.ok;
    },
    async setStatus(service, instanceId, status) {
      await call('PUT', `${at(service, instanceId)}/status?value=${status}`);
    },
    async setProperties(service, instanceId, properties) {
      await call('PUT', `${at(service, instanceId)}/properties`, { properties });
    },
    async remove(service, instanceId) {
      await call('DELETE', at(service, instanceId));
    },
    async find(name) {
      const query = new URLSearchParams({ appId: 'demo', serviceName: name, version: '0.0.0+' });
      const response = await ask(`${base}/instances?${query.toString()}`, {
        headers: { 'x-domain-name': 'default' },
      });
      // 400: no such service there yet.
      if (!response.ok) return [];
      const text = await response.text();
      return (text === '' ? {} : (JSON.parse(text) as { instances?: Found[] })).instances ?? [];
    },
  };
}

/** Names the call and the cause in errors, because `fetch` itself only reports `fetch failed`. */
async function ask(url: string, request: RequestInit): Promise<Response> {
  try {
    return await fetch(url, { ...request, signal: AbortSignal.timeout(callMs) });
  } catch (error) {
    const reason = error instanceof Error && error.cause instanceof Error ? error.cause : error;
    throw new Error(`${request.method ?? 'GET'} ${url}: ${String(reason)}`, { cause: error });
  }
}
