// What is checked after an installation, on every system.

import { thisMachine } from '../../package/target.ts';
import type { Syncer } from '../../package/verify/command-line.ts';
import type { Finding } from '../../package/verify/findings.ts';
import { verifyPackage } from '../../package/verify/verify.ts';
import { until } from '../../package/verify/waiting.ts';

/** Checks the desktop program that is installed in `folder`. */
export function desktopFindings(folder: string, version: string): Promise<readonly Finding[]> {
  return verifyPackage({ folder, version, target: thisMachine(), environment: process.env });
}

/** Waits until the command, without any option, reaches the daemon that the system has started. */
export async function checkServiceAnswers(syncer: Syncer): Promise<void> {
  await until('syncer members does not reach the service', () =>
    syncer(['members', '--json']).catch(() => undefined),
  );
}
