// Starts Spring Cloud applications. They find others with the client of their registry, and balance their calls.

import { fileURLToPath } from 'node:url';
import { startJavaProcess, type JavaProcess } from '../../../support/java-process.ts';

/** The Maven project. It has a profile for each kind of registry. */
export const springCloudFolder = fileURLToPath(new URL('spring-cloud/', import.meta.url));

/** The options of Spring Boot for the registry at an address. */
const registries = {
  eureka: (address: string) => [`--eureka.client.serviceUrl.defaultZone=${address}/`],
  zookeeper: (address: string) => [`--spring.cloud.zookeeper.connect-string=${address}`],
  kubernetes: (address: string) => [
    '--spring.main.cloud-platform=kubernetes',
    `--spring.cloud.kubernetes.client.master-url=${address}`,
    '--spring.cloud.kubernetes.client.oauth-token=syncer-admin',
    '--spring.cloud.kubernetes.client.trust-certs=true',
    '--spring.cloud.kubernetes.client.namespace=default',
    '--spring.cloud.kubernetes.discovery.namespaces=default,imported',
  ],
} as const;

/** Options for an application that only calls others. */
const consumer = [
  '--spring.main.web-application-type=none',
  '--eureka.client.registerWithEureka=false',
  '--spring.cloud.zookeeper.discovery.register=false',
];

/** Options for an application that prefers instances in its own zone. No copy is in a zone of this name. */
const preferring = [
  '--spring.cloud.loadbalancer.configurations=zone-preference',
  '--spring.cloud.loadbalancer.zone=home',
  '--eureka.instance.metadataMap.zone=home',
];

/**
 * Starts an application. With `own`, it answers with this name on this port. It also registers, except at a
 * Kubernetes, where applications do not register themselves.
 */
export function startSpringCloud(
  kind: keyof typeof registries,
  address: string,
  own?: { readonly name: string; readonly port: number },
): Promise<JavaProcess> {
  const role =
    own === undefined
      ? consumer
      : [`--spring.application.name=${own.name}`, `--server.port=${own.port}`, ...preferring];
  return startJavaProcess(springCloudFolder, [...registries[kind](address), ...role], kind);
}
