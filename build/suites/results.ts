// The result of each test file, written as soon as it ends, so that an interrupted run can go on.

import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import type { Reporter, TestModule } from 'vitest/node';

export interface FileResult {
  readonly file: string;
  readonly project: string;
  /** `skipped`: all of its tests. */
  readonly state: 'passed' | 'failed' | 'skipped';
  readonly seconds: number;
}

export class ResultsReporter implements Reporter {
  readonly #log: string;

  constructor(log: string) {
    this.#log = log;
  }

  onTestModuleEnd(module: TestModule): void {
    const isSkipped = [...module.children.allTests('passed')].length === 0;
    const state = isSkipped ? 'skipped' : 'passed';
    const result: FileResult = {
      file: module.relativeModuleId,
      project: module.project.name,
      state: module.ok() ? state : 'failed',
      seconds: module.diagnostic().duration / 1_000,
    };
    appendFileSync(this.#log, `${JSON.stringify(result)}\n`);
  }
}

/** Returns the latest result of each file. One that runs in two projects has failed if it did in either. */
export function readResults(log: string): ReadonlyMap<string, FileResult> {
  // A run that was killed may have left half a line.
  const lines = existsSync(log) ? readFileSync(log, 'utf8').match(/\{[^{}]*\}$/gm) : null;
  const all = (lines ?? []).map((line) => JSON.parse(line) as FileResult);
  const results = new Map<string, FileResult>();
  for (const each of new Map(all.map((one) => [`${one.project} ${one.file}`, one])).values()) {
    if (results.get(each.file)?.state !== 'failed') results.set(each.file, each);
  }
  return results;
}
