// The output of `npm test`, the same with and without a terminal: a line for each tenth of the files, and failures in full.

import { DefaultReporter, type TestModule, type TestSpecification } from 'vitest/node';

const steps = 10;

export class ProgressReporter extends DefaultReporter {
  #total = 0;
  #done = 0;

  constructor() {
    super({ summary: false });
  }

  override onTestRunStart(files: readonly TestSpecification[]): void {
    super.onTestRunStart(files);
    this.#total = files.length;
    this.#done = 0;
    this.log(`Running ${files.length} test files …`);
  }

  protected override printTestModule(module: TestModule): void {
    if (!module.ok()) this.log(`  failed: ${module.relativeModuleId}`);
    this.#done += 1;
    if (this.#done % Math.ceil(this.#total / steps) === 0 || this.#done === this.#total) {
      this.log(`  ${this.#done} of ${this.#total} files`);
    }
  }
}
