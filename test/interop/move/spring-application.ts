// Starts a Spring Cloud application with the settings of the manual.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '../../support/free-port.ts';
import { startJavaProcess } from '../../support/java-process.ts';
import { springCloudFolder } from '../kinds/clients/spring-cloud.ts';
import { fromManual, speed } from './manual.ts';
import { closing, newFolder } from './resources.ts';

export interface SpringSettings {
  readonly kind: 'eureka' | 'nacos' | 'servicecenter' | 'consul';
  readonly host: string;
  /** Its `application.yml`. */
  readonly yaml?: string;
  readonly properties: readonly string[];
}

export async function startApplication(
  name: string,
  { kind, host, yaml = '', properties }: SpringSettings,
) {
  const file = join(newFolder(), 'application.yml');
  writeFileSync(file, yaml);
  const port = await freePort();
  const flags = [
    `spring.application.name=${name}`,
    `server.address=${host}`,
    `server.port=${port}`,
    `spring.config.additional-location=file:${file}`,
    // The defaults. The program turns the cache off for other tests.
    'spring.cloud.loadbalancer.cache.enabled=true',
    `spring.cloud.loadbalancer.cache.ttl=${35_000 / speed}ms`,
    ...properties,
  ].map((property) => `--${property}`);
  const java = closing(await startJavaProcess(springCloudFolder, flags, `${kind},actuator`));
  return {
    call: (service: string) => java.ask('call', { service }),
    /** The commands that take it out of service. */
    takeOut: fromManual('/actuator/').replace('10.0.0.5:8080', `${host}:${port}`),
    /** Deregisters and ends, as on SIGTERM. */
    async shutDown(): Promise<void> {
      await java.ask('shut-down', {});
      await java.close();
    },
  };
}
