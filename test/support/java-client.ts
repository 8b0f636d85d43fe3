// Runs the official Java client of ServiceComb, so that tests see what real applications see.

import { fileURLToPath } from 'node:url';
import { startJavaProcess } from './java-process.ts';

/** An instance as the client sees it, with the fields of the v4 API. */
interface JavaInstance {
  readonly serviceId: string;
  readonly instanceId: string;
  readonly hostName: string;
  readonly status: string;
  readonly version: string;
  readonly timestamp?: string;
  readonly endpoints?: readonly string[];
  readonly properties?: Readonly<Record<string, string>>;
}

interface JavaFound {
  /** False if the revision is still the one in the request. */
  readonly modified: boolean;
  readonly revision: string;
  readonly instances?: readonly JavaInstance[];
}

export interface JavaClient {
  registerService(service: object): Promise<string>;
  registerSchema(serviceId: string, schemaId: string, schema: object): Promise<boolean>;
  register(instance: object): Promise<string>;
  heartbeat(serviceId: string, instanceId: string): Promise<boolean>;
  heartbeats(instances: readonly { serviceId: string; instanceId: string }[]): Promise<boolean>;
  /** Looks up a service in the environment of the consumer. By default, it finds all versions. */
  find(order: {
    readonly consumerId: string;
    readonly appId: string;
    readonly serviceName: string;
    readonly version?: string;
    readonly revision?: string;
  }): Promise<JavaFound>;
  services(): Promise<readonly { serviceId: string; serviceName: string }[]>;
  /** Watches the providers of a consumer. Events are added to `changes`. */
  watch(serviceId: string): Promise<boolean>;
  unregister(serviceId: string, instanceId: string): Promise<boolean>;
  /** All events of the watch so far, oldest first. */
  readonly changes: readonly { readonly appId: string; readonly serviceName: string }[];
  close(): Promise<void>;
}

/** The Maven project of the client. */
const javaClientFolder = fileURLToPath(new URL('../interop/java-client/', import.meta.url));

/** Starts the client for a registry. Rejects with its output if it does not start. */
export async function startJavaClient(url: string): Promise<JavaClient> {
  const client = await startJavaProcess(javaClientFolder, [url]);
  const ask = <T>(command: string, order: object): Promise<T> =>
    client.ask(command, order) as Promise<T>;
  return {
    registerService: (service) => ask('registerService', { service }),
    registerSchema: (serviceId, schemaId, schema) =>
      ask('registerSchema', { serviceId, schemaId, schema }),
    register: (instance) => ask('register', { instance }),
    heartbeat: (serviceId, instanceId) => ask('heartbeat', { serviceId, instanceId }),
    heartbeats: (instances) => ask('heartbeats', { instances }),
    find: (order) => ask('find', order),
    services: () => ask('services', {}),
    watch: (serviceId) => ask('watch', { serviceId }),
    unregister: (serviceId, instanceId) => ask('unregister', { serviceId, instanceId }),
    get changes() {
      return client.events.map(({ appId, serviceName }) => ({
        appId: String(appId),
        serviceName: String(serviceName),
      }));
    },
    close: () => client.close(),
  };
}
