// Runs a real Eureka server that requires a login. It begins with Spring Cloud 2023.0 and can be upgraded to 2026.0.

import { javaCommand } from '../../../support/java-process.ts';
import { fastServer, runEureka, type EurekaServer } from '../eureka-server.ts';

export const eurekaLogin = { account: 'syncer', password: 'Complicated_password1' } as const;

export interface EurekaWithLogin extends EurekaServer {
  /** Restarts it with the newer version. It loses all data. */
  readonly upgrade: () => Promise<void>;
}

/** Starts one server of a pair. */
export async function startEurekaWithLogin(
  port: number,
  peerPort: number,
): Promise<EurekaWithLogin> {
  const { account, password } = eurekaLogin;
  const zone = (host: string, at: number): string =>
    `http://${account}:${password}@${host}:${at}/eureka/`;
  const properties = [
    ...fastServer,
    ...['--server.address=127.0.0.1', `--server.port=${port}`, '--logging.level.root=WARN'],
    ...[`--spring.security.user.name=${account}`, `--spring.security.user.password=${password}`],
    ...['--eureka.client.registerWithEureka=false', '--eureka.client.fetchRegistry=false'],
    '--eureka.instance.hostname=127.0.0.1',
    // A server takes a peer with its own host name for itself.
    `--eureka.client.serviceUrl.defaultZone=${zone('127.0.0.1', port)},${zone('localhost', peerPort)}`,
  ];
  const older = await javaCommand(import.meta.dirname, '2023.0');
  const newer = await javaCommand(import.meta.dirname, '2026.0');
  let command = older;
  const server = await runEureka(port, () => [...command, ...properties]);
  return {
    ...server,
    upgrade() {
      command = newer;
      return server.restart();
    },
  };
}
