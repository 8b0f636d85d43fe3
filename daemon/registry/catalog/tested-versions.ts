// The versions of real servers at which the conformance suite has passed. The tests start them, the manual lists them,
// and `doctor` names a server of another release.

import type { DriverName } from '../driver-names.ts';

/** The oldest first. Eureka reports no version, and is named by the release of Spring Cloud that contains it. */
export const testedVersions: Readonly<Record<DriverName, readonly string[]>> = {
  servicecenter: ['1.4.8', '2.2.0'],
  eureka: ['2021.0.9', '2025.0.0', '2026.0.1'],
  consul: ['1.7.3', '1.22.5'],
  nacos: ['1.4.8', '2.0.3', '2.1.2', '2.2.4', '2.5.1', '3.1.0'],
  kubernetes: ['1.21.0', '1.34.3'],
  zookeeper: ['3.4.14', '3.8.0', '3.10.0'],
};

/**
 * Returns the tested versions of a kind if none has the major and minor number of `version`. Nothing can be said about
 * an external kind, or a server that does not report these numbers.
 */
export function testedInsteadOf(kind: string, version: string): readonly string[] | undefined {
  const release = releaseOf(version);
  if (release === undefined || !Object.hasOwn(testedVersions, kind)) return undefined;
  const tested = testedVersions[kind as DriverName];
  return tested.map(releaseOf).includes(release) ? undefined : tested;
}

/** The lab, and a ServiceCenter that was built without a version, report 0.0.1. */
function releaseOf(version: string): string | undefined {
  return /^v?([1-9]\d*\.\d+)/.exec(version)?.[1];
}
