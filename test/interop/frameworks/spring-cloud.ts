// Spring Cloud, with the client of each kind of registry.

import { javaMissing, startJavaProcess, type JavaProcess } from '../../support/java-process.ts';
import { startConsul } from '../consul/consul-server.ts';
import { startEureka } from '../eureka/eureka-server.ts';
import { springCloudFolder } from '../kinds/clients/spring-cloud.ts';
import { startNacos } from '../nacos/nacos-server.ts';
import {
  consulMissing,
  eurekaMissing,
  nacosMissing,
  zookeeperMissing,
} from '../servers/servers.ts';
import { startZooKeeper } from '../zookeeper/zookeeper-server.ts';
import { callsOf, flagsOf, loopback, type Deployment, type Framework } from './framework.ts';

export function startSpring(
  { registry, name, host, port, callLimitMs = 0 }: Deployment,
  flags: readonly string[],
): Promise<JavaProcess> {
  const own = flagsOf({
    'spring.application.name': name,
    'server.address': host,
    'server.port': port,
    'call-limit-ms': callLimitMs,
    'logging.level.root': 'warn',
  });
  // The client of Consul sets a status with a class of Actuator.
  const profile = registry.kind === 'consul' ? 'consul,actuator' : registry.kind;
  return startJavaProcess(springCloudFolder, [...own, ...flags], profile);
}

interface Client extends Pick<Framework, 'missing' | 'startRegistry'> {
  readonly flags: (deployment: Deployment) => readonly string[];
  /** Its word for an instance that is out of service. */
  readonly out?: string;
}

function springCloud({ missing, startRegistry, flags, out = 'OUT_OF_SERVICE' }: Client): Framework {
  return {
    missing: missing ?? javaMissing,
    startRegistry,
    async start(deployment) {
      const role = deployment.build ? [] : ['--spring.main.web-application-type=none'];
      const program = await startSpring(deployment, [...flags(deployment), ...role]);
      return {
        call: callsOf(program),
        async setInService(isInService) {
          await program.ask('set-status', { status: isInService ? 'UP' : out });
        },
        kill: () => program.close(),
      };
    },
  };
}

export const springAtConsul = springCloud({
  missing: consulMissing,
  startRegistry: async () => ({ ...(await startConsul()), kind: 'consul' }),
  flags: ({ registry, host, build }) =>
    flagsOf(
      {
        host: loopback,
        port: registry.port,
        'discovery.hostname': host,
        'discovery.health-check-path': '/',
        'discovery.health-check-interval': '1s',
        'discovery.query-passing': true,
        ...versionIn('discovery.metadata', build),
      },
      'spring.cloud.consul.',
    ),
});

export const springAtEureka = springCloud({
  missing: eurekaMissing,
  startRegistry: async () => ({ ...(await startEureka()), kind: 'eureka' }),
  flags: ({ registry, host, build }) =>
    flagsOf(
      {
        'client.serviceUrl.defaultZone': `${registry.url}/`,
        'client.registerWithEureka': build !== undefined,
        'instance.hostname': host,
        'instance.ipAddress': host,
        'instance.leaseRenewalIntervalInSeconds': 1,
        'instance.leaseExpirationDurationInSeconds': 5,
        ...versionIn('instance.metadataMap', build),
      },
      'eureka.',
    ),
});

export const springAtNacos = springCloud({
  missing: nacosMissing,
  startRegistry: async () => ({ ...(await startNacos()), kind: 'nacos' }),
  out: 'DOWN',
  flags: ({ registry, host, build }) =>
    flagsOf(
      { 'server-addr': `${loopback}:${registry.port}`, ip: host, ...versionIn('metadata', build) },
      'spring.cloud.nacos.discovery.',
    ),
});

export const springAtZooKeeper = springCloud({
  missing: zookeeperMissing,
  async startRegistry() {
    const server = await startZooKeeper();
    return { ...server, kind: 'zookeeper', url: `http://${server.address}` };
  },
  flags: ({ registry, host, build }) =>
    flagsOf(
      {
        'connect-string': `${loopback}:${registry.port}`,
        'session-timeout': '8s',
        'discovery.instance-host': host,
        ...versionIn('discovery.metadata', build),
      },
      'spring.cloud.zookeeper.',
    ),
});

/** Most of these applications register no version, so only later builds do. */
function versionIn(metadata: string, build: Deployment['build']): object {
  return build === undefined || build.version === '1.0.0'
    ? {}
    : { [`${metadata}.version`]: build.version };
}
