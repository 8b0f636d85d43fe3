// Dubbo. Each operation is an interface, and a new version is offered beside the first, which consumers ask for.

import { freePort } from '../../support/free-port.ts';
import { startDubbo, type DubboOptions } from '../zookeeper/clients/dubbo.ts';
import { loopback, type Deployment, type Framework, type Operation } from './framework.ts';

const interfaceOf = (name: string, operation: Operation = 'who'): string =>
  `com.acme.${name}.${operation}.Api`;

export function dubbo(
  release: NonNullable<DubboOptions['release']>,
  { missing, startRegistry }: Pick<Framework, 'missing' | 'startRegistry'>,
): Framework {
  return {
    missing,
    startRegistry,
    subjectOf: interfaceOf,
    async start(deployment) {
      const { registry, name, host, port, build } = deployment;
      const qosPort = await freePort();
      const application = await startDubbo({
        release,
        name,
        address: host,
        port,
        registry: `${registry.kind}://${loopback}:${registry.port}?session=8000&zk.session.expire=8000`,
        properties: { 'dubbo.consumer.retries': '0', 'dubbo.consumer.loadbalance': 'roundrobin' },
        provides: providedBy(deployment),
        ...(build && { qosPort }),
      });
      return {
        call: (service, operation) => application.call(interfaceOf(service, operation)),
        async setInService(isInService) {
          const answer = await fetch(
            `http://${loopback}:${qosPort}/${isInService ? 'online' : 'offline'}`,
          );
          if (!answer.ok) throw new Error(await answer.text());
        },
        kill: () => application.close(),
      };
    },
  };
}

function providedBy({ name, port, build }: Deployment): NonNullable<DubboOptions['provides']> {
  if (build === undefined) return [];
  const operations: Operation[] = build.contract === 'first' ? ['who'] : ['who', 'more'];
  return [...new Set(['1.0.0', build.version])].flatMap((version) =>
    operations.map((each) => ({ interface: interfaceOf(name, each), version, text: String(port) })),
  );
}
