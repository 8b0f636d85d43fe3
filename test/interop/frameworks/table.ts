// The frameworks of the suite, and the situations that apply to each.

import { dubbo } from './dubbo.ts';
import type { Framework } from './framework.ts';
import {
  goChassis,
  javaChassis2,
  javaChassis2WithKeys,
  javaChassis3,
  springCloudHuawei,
} from './servicecomb.ts';
import { situationNames, type SituationName } from './situations.ts';
import {
  springAtConsul,
  springAtEureka,
  springAtNacos,
  springAtZooKeeper,
} from './spring-cloud.ts';

export interface Row {
  readonly framework: Framework;
  /** What the providers at the other site use after its move. */
  readonly movesTo: Framework;
  readonly situations: readonly SituationName[];
}

const without = (names: readonly SituationName[], ...others: SituationName[]) =>
  names.filter((name) => !others.includes(name));

/** Only a ServiceCenter stores contracts, and only its callers choose among versions. */
const general = without(situationNames, 'dead-version', 'own-build', 'no-contract');
const ofSpring = without(general, 'new-contract');
/** Dubbo's consumers ask for an interface and its version, which rules do not rename. */
const ofDubbo = without(general, 'other-name', 'other-version');

function row(framework: Framework, situations: Row['situations'], movesTo = springAtConsul): Row {
  return { framework, situations, movesTo };
}

export const table = {
  'java-chassis 2.8.3': row(javaChassis2, situationNames),
  'java-chassis 2.8.3, publickey-auth': row(javaChassis2WithKeys, ['appears']),
  'java-chassis 3.2.0': row(javaChassis3, situationNames),
  'go-chassis 2.7.1': row(goChassis, situationNames),
  // This application registers no contract.
  'Spring Cloud Huawei 1.10.9': row(
    springCloudHuawei,
    without(situationNames, 'new-contract', 'own-build'),
  ),
  'Spring Cloud 2025.0, Consul': row(springAtConsul, ofSpring, springAtZooKeeper),
  'Spring Cloud 2025.0, Eureka': row(springAtEureka, ofSpring),
  'Spring Cloud 2025.0, Nacos': row(springAtNacos, ofSpring),
  'Spring Cloud 2025.0, ZooKeeper': row(springAtZooKeeper, ofSpring),
  'Dubbo 3.3, ZooKeeper': row(
    dubbo('3.3', springAtZooKeeper),
    ofDubbo,
    dubbo('3.3', springAtNacos),
  ),
  'Dubbo 2.7, Nacos': row(dubbo('2.7', springAtNacos), ofDubbo, dubbo('2.7', springAtZooKeeper)),
};
