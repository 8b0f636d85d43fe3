// The result of a check, and how it is reported.

import { errorMessage } from '../../../proto/error-message.ts';
import { step } from '../progress.ts';
import type { PackageTarget } from '../target.ts';

/** What a package is compared with. */
export interface Expected {
  readonly target: PackageTarget;
  /** The version that every part must report. */
  readonly version: string;
  readonly withoutEtcd?: boolean;
}

export interface Finding {
  readonly name: string;
  /** What is wrong. */
  readonly problem?: string;
  /** Why the check could not run. */
  readonly skipped?: string;
}

/** Runs a check that throws what is wrong, unless there is a reason to skip it. */
export async function findingOf(
  name: string,
  check: () => unknown,
  skipped?: string,
): Promise<Finding> {
  if (skipped !== undefined) return { name, skipped };
  try {
    await step(`Checking: ${name}`, check);
    return { name };
  } catch (error) {
    return { name, problem: errorMessage(error) };
  }
}

/** Prints the findings, and sets the exit code to 1 if one is a problem. */
export function report(findings: readonly Finding[]): void {
  for (const { name, problem, skipped } of findings) {
    if (problem !== undefined) console.log(`FAIL ${name}: ${problem}`);
    else if (skipped !== undefined) console.log(`skip ${name}: ${skipped}`);
    else console.log(`ok   ${name}`);
  }
  if (findings.some(({ problem }) => problem !== undefined)) process.exitCode = 1;
}
