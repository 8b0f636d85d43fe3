// The frameworks that register at a ServiceCenter.

import { execFile, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { stringify } from 'yaml';
import {
  javaMissing,
  startJavaProcess,
  takingOrders,
  type JavaProcess,
} from '../../support/java-process.ts';
import { missingCommand, missingProgram, pathFrom } from '../../support/missing.ts';
import { app, callsOf, flagsOf, pullMs, type Deployment, type Framework } from './framework.ts';
import { endLease, setStatus, startServiceCenter } from './servicecenter.ts';
import { startSpring } from './spring-cloud.ts';

function atServiceCenter(
  knownAs: string,
  missing: string | undefined,
  start: (deployment: Deployment) => Promise<JavaProcess>,
): Framework {
  return {
    knownAs,
    missing,
    startRegistry: startServiceCenter,
    async start(deployment) {
      const program = await start(deployment);
      return {
        call: callsOf(program),
        setInService: (isInService) => setStatus(deployment, isInService ? 'UP' : 'OUTOFSERVICE'),
        async kill() {
          await program.close();
          await endLease(deployment);
        },
      };
    },
  };
}

const versionOf = ({ build }: Deployment): string => build?.version ?? '1.0.0';

function startJavaChassis(deployment: Deployment, profile: string, settings: object) {
  const { name, host, port, build } = deployment;
  const own = { answer: port, contract: build?.contract ?? 'none', 'logging.level.root': 'warn' };
  const chassis = {
    'service.application': app,
    'service.name': name,
    'service.version': versionOf(deployment),
    'rest.address': `${host}:${port}`,
    ...settings,
  };
  const flags = [...flagsOf(own), ...flagsOf(chassis, 'servicecomb.')];
  return startJavaProcess(join(import.meta.dirname, 'java-chassis'), flags, profile);
}

const javaChassis2With = (profile: string, settings: object): Framework =>
  atServiceCenter('java-chassis 2', javaMissing, (deployment) =>
    startJavaChassis(deployment, profile, {
      'service.registry.address': deployment.registry.url,
      'service.registry.instance.pull.interval': pullMs / 1_000,

      // It also repeats a failed registration at this interval.
      'service.registry.instance.healthCheck.interval': 3,
      'service.registry.instance.healthCheck.times': 40,
      'handler.chain.Consumer.default': 'loadbalance',

      ...settings,
    }),
  );

export const javaChassis2 = javaChassis2With('chassis-2', {});

export const javaChassis2WithKeys = javaChassis2With('chassis-2,public-key', {
  'handler.chain.Consumer.default': 'auth-consumer,loadbalance',
  'handler.chain.Provider.default': 'auth-provider',
});

export const javaChassis3 = atServiceCenter(
  'java-chassis 3',
  pathFrom('JAVA_CHASSIS_3_REGISTRY_JAR') === undefined
    ? missingProgram('java-chassis-3', 'set JAVA_CHASSIS_3_REGISTRY_JAR')
    : javaMissing,
  (deployment) =>
    startJavaChassis(deployment, 'chassis-3', {
      'registry.sc.address': deployment.registry.url,
      'registry.sc.pollIntervalInMillis': pullMs,
      'registry.sc.enableSwaggerRegistration': true,
      'openAPI.registry.registry.enabled': true,
    }),
);

export const springCloudHuawei = atServiceCenter(
  'Spring Cloud Huawei',
  javaMissing,
  (deployment) => {
    const settings = {
      'service.application': app,
      'service.version': versionOf(deployment),
      'discovery.address': deployment.registry.url,
      'discovery.publishAddress': deployment.host,
      'discovery.pollInterval': pullMs,
    };
    return startSpring(deployment, flagsOf(settings, 'spring.cloud.servicecomb.'));
  },
);

let goFolder: Promise<string> | undefined;

/** Returns a folder with the program `application`. */
async function buildGoChassis(): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'go-chassis-'));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  const words = ['build', '-buildvcs=false', '-ldflags=-s', '-o', join(folder, 'application')];
  await promisify(execFile)('go', words, {
    cwd: join(import.meta.dirname, 'go-chassis'),
    env: { ...process.env, CGO_ENABLED: '0' },
  });
  return folder;
}

export const goChassis = atServiceCenter(
  'go-chassis',
  missingCommand('go', 'install it'),
  async (deployment) => {
    const { registry, name, host, port, build } = deployment;
    const folder = await (goFolder ??= buildGoChassis());
    const home = mkdtempSync(join(folder, name));
    const write = (file: string, servicecomb: object): void =>
      writeFileSync(join(home, file), stringify({ servicecomb }));
    write('microservice.yaml', { service: { app, name, version: versionOf(deployment) } });
    write('chassis.yaml', {
      registry: { address: registry.url, refreshInterval: `${pullMs}ms`, uploadSchema: true },
      protocols: { rest: { listenAddress: `${host}:${port}` } },
    });
    // By default, its log would get between the answers.
    writeFileSync(
      join(home, 'lager.yaml'),
      stringify({ logWriters: 'file', logFile: 'log/chassis.log', logLevel: 'WARN' }),
    );
    const paths = build?.contract === 'extended' ? ['/who', '/more'] : ['/who'];
    const env = { CHASSIS_HOME: home, CHASSIS_CONF_DIR: home };
    return takingOrders(
      spawn(join(folder, 'application'), [String(port), ...paths], { cwd: home, env }),
    );
  },
);
