// Runs the longest test files first, because a long one at the end would leave the others idle. Vitest only knows
// the durations after a first run, and CI always starts with a fresh checkout.

import path from 'node:path';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { secondsOf } from './suites/times.ts';

export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const seconds = ({ moduleId }: TestSpecification): number =>
      secondsOf(path.posix.relative(this.ctx.config.root, moduleId));
    // Projects stay together, because a worker loses its loaded modules when it changes to another project.
    const projects = Map.groupBy(await super.sort(files), ({ project }) => project);
    return [...projects.values()].flatMap((ofProject) =>
      ofProject.toSorted((one, other) => seconds(other) - seconds(one)),
    );
  }
}
