// The scripts that start real registries, and why one of them cannot run on this machine.

import { existsSync } from 'node:fs';
import path from 'node:path';
import { javaMissing } from '../../support/java-process.ts';
import { missingCommand, missingProgram, pathFrom } from '../../support/missing.ts';

export type Kind = 'consul' | 'eureka' | 'kubernetes' | 'nacos' | 'zookeeper';

/** Returns the command that runs a server until SIGTERM, and prints READY once it answers. */
export function serverCommand(
  kind: Kind,
  port: number,
  ...words: readonly string[]
): [string, ...string[]] {
  return ['bash', path.join(import.meta.dirname, `${kind}.sh`), String(port), ...words];
}

const java = missingCommand('java', 'install Java 17 or newer');

/** Why each kind cannot be started, or `undefined`. */
export const eurekaMissing = pathFrom('EUREKA_JAR') === undefined ? javaMissing : java;
export const nacosMissing = pathFrom('NACOS_HOME') === undefined ? javaMissing : java;
export const consulMissing = pathFrom('CONSUL_BIN') === undefined ? compilerMissing() : undefined;
export const zookeeperMissing =
  pathFrom('ZOOKEEPER_HOME') === undefined && !existsSync('/usr/share/java/zookeeper.jar')
    ? missingProgram('zookeeper', "install Debian's package, or set ZOOKEEPER_HOME")
    : java;
export const kubernetesMissing =
  (pathFrom('KUBE_APISERVER_BIN') === undefined
    ? missingCommand('micromamba', 'install it, or set KUBE_APISERVER_BIN')
    : undefined) ?? missingCommand('etcd', "install Debian's etcd-server");

/** Why a script cannot run this version instead of its default, or `undefined`. */
export function versionMissing(kind: Kind, version: string): string | undefined {
  const micromamba = missingCommand('micromamba', 'install it');
  if (kind === 'consul') return micromamba;
  if (kind === 'kubernetes') return micromamba ?? kubernetesMissing;
  if (kind !== 'nacos' || version === '2.2.4') return javaMissing;
  const releases = pathFrom('NACOS_RELEASES');
  return releases !== undefined && existsSync(path.join(releases, `nacos-${version}`))
    ? java
    : missingProgram('nacos-releases', `unpack the release as $NACOS_RELEASES/nacos-${version}`);
}

/** Compiling Consul takes minutes, so only nightly runs do it unasked. */
function compilerMissing(): string | undefined {
  return process.env.TEST_NIGHTLY === '1'
    ? missingCommand('go', 'install it, or set CONSUL_BIN')
    : missingProgram(
        'consul',
        'set CONSUL_BIN; test/interop/servers/consul.sh --install compiles one',
      );
}
