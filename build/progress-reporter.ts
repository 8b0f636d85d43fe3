// The output of `npm test`, the same with and without a terminal: a line for each tenth of the files, failures in full,
// and files that are too slow for it.

import { DefaultReporter, type TestModule, type TestSpecification } from 'vitest/node';
import { secondsOf, slowSeconds } from './suites/times.ts';

const steps = 10;
/** Leaves room for a slow machine. */
const budgetSeconds = 5 * slowSeconds;

export class ProgressReporter extends DefaultReporter {
  readonly #rest: string;
  #total = 0;
  #done = 0;

  /** `leftOut` are the slow files that `filters` match. */
  constructor(leftOut: readonly string[], filters: readonly string[]) {
    super({ summary: false });
    const command = ['npm run test:slow', ...(filters.length > 0 ? ['--', ...filters] : [])];
    this.#rest = leftOut.length > 0 ? ` "${command.join(' ')}" runs ${leftOut.length} more.` : '';
  }

  override onTestRunStart(files: readonly TestSpecification[]): void {
    super.onTestRunStart(files);
    this.#total = files.length;
    this.#done = 0;
    this.log(`Running ${files.length} test files.${this.#rest}`);
  }

  protected override printTestModule(module: TestModule): void {
    if (!module.ok()) this.log(`  failed: ${module.relativeModuleId}`);
    const seconds = Math.round(module.diagnostic().duration / 1_000);
    if (seconds > budgetSeconds && secondsOf(module.relativeModuleId) < slowSeconds)
      this.log(`  slow: ${module.relativeModuleId} took ${seconds} s (see build/suites/times.ts)`);
    this.#done += 1;
    if (this.#done % Math.ceil(this.#total / steps) === 0 || this.#done === this.#total) {
      this.log(`  ${this.#done} of ${this.#total} files`);
    }
  }
}
