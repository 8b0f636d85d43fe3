// Prints skipped tests with their reasons, unreliable tests, failures, and totals at the end of a run, where they are
// easy to find. A test that is skipped without a reason fails the run. In CI, so does one that is skipped for a
// missing program, unless TEST_MAY_LACK names that program.

import type { SerializedError } from 'vitest';
import type { Reporter, TestCase, TestModule, TestSuite, Vitest } from 'vitest/node';
import { missingPrograms } from '../test/support/missing.ts';
import { skipReasonOf } from './test-tags.ts';

export class SkipReporter implements Reporter {
  #isFiltered = false;

  onInit({ config }: Vitest): void {
    this.#isFiltered = config.testNamePattern !== undefined;
  }

  onTestRunEnd(
    modules: readonly TestModule[],
    unhandled: readonly { readonly message: string }[] = [],
  ): void {
    const counts = { passed: 0, skipped: 0 };
    const skipped = new Map<string, string[]>();
    const silent: string[] = [];
    const secondTry: string[] = [];
    const slow: string[] = [];
    const failed: string[] = unhandled.map((error) => `outside a test: ${error.message}`);
    for (const module of modules) {
      failed.push(
        ...module.errors().map((error) => `${module.relativeModuleId}: ${error.message}`),
      );
      for (const group of module.children.allSuites()) {
        const name = `${module.relativeModuleId}: ${group.fullName}`;
        failed.push(...group.errors().map((error) => `${name}\n      ${described(error)}`));
      }
      for (const test of module.children.allTests()) {
        const result = test.result();
        const withError = (): string =>
          `${module.relativeModuleId}: ${test.fullName}\n      ${described(result.errors?.[0])}`;
        if (result.state === 'passed') {
          counts.passed += 1;
          if (test.diagnostic()?.flaky === true) secondTry.push(withError());
          else if (isNearLimit(test)) slow.push(`${module.relativeModuleId}: ${test.fullName}`);
        } else if (result.state === 'failed') {
          failed.push(withError());
        } else {
          counts.skipped += 1;
          const reason =
            (result.state === 'skipped' ? result.note : undefined) ??
            skipReasonOf(test.tags) ??
            reasonIn(test.fullName) ??
            (hasFailedHook(test.parent) ? 'a hook has failed' : undefined);
          if (reason !== undefined)
            skipped.set(reason, [...(skipped.get(reason) ?? []), test.fullName]);
          // With `-t`, those that do not match are skipped.
          else if (!this.#isFiltered) silent.push(`${module.relativeModuleId}: ${test.fullName}`);
        }
      }
    }
    for (const [reason, names] of skipped) printList(`skipped, because ${reason}`, names);
    printList('skipped without a reason (this fails the run)', silent);
    const required = requiredButMissing([...skipped.keys()], process.env);
    printList(
      'missing in CI (this fails the run: install them, or name them in TEST_MAY_LACK)',
      required,
    );
    if (silent.length > 0 || required.length > 0) process.exitCode = 1;
    printList('took over half of the time limit (a slower machine may fail them)', slow);
    printList('passed at the second try only (each of them is a bug to be found)', secondTry);
    printList('failed', failed);
    console.log(`\n${counts.passed} passed, ${failed.length} failed, ${counts.skipped} skipped`);
  }
}

/** Returns the programs that the reasons for skipping blame, and that this run must have. */
export function requiredButMissing(
  reasons: readonly string[],
  environment: NodeJS.ProcessEnv,
): readonly string[] {
  if ((environment.CI ?? '') === '') return [];
  const optional = (environment.TEST_MAY_LACK ?? '').split(/[\s,]+/);
  return [...new Set(reasons.flatMap(missingPrograms))].filter((name) => !optional.includes(name));
}

function printList(title: string, names: readonly string[]): void {
  if (names.length > 0) console.log([`\n${title}:`, ...names].join('\n  - '));
}

function hasFailedHook(group: TestSuite | TestModule): boolean {
  return group.errors().length > 0 || (group.type === 'suite' && hasFailedHook(group.parent));
}

function isNearLimit(test: TestCase): boolean {
  return (test.diagnostic()?.duration ?? 0) > (test.options.timeout ?? Infinity) / 2;
}

/** Returns the reason in the title of a skipped group: `… (skipped: reason)`. */
function reasonIn(title: string): string | undefined {
  return /\(skipped: ((?:[^()]|\([^()]*\))*)\)/.exec(title)?.[1];
}

/** Returns the message of an error, its cause, and the line of the test that failed. */
function described(error: SerializedError | undefined): string {
  if (error === undefined) return 'no message';
  const line = /[\w-]+\.test\.ts:\d+/.exec(error.stack ?? '')?.[0];
  const parts = [line, error.message, error.cause?.message];
  return shortened(parts.filter((part) => part !== undefined).join(': '));
}

function shortened(message: string): string {
  const flat = message.replaceAll(/\s+/g, ' ');
  return flat.length > 600 ? `${flat.slice(0, 600)}…` : flat;
}
