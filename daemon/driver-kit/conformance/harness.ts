// `describe` and `it` for the suite, which runs in `syncer driver test` or in vitest. The exported names call a test a promise.

import { expect } from './expectation.ts';

export { expect } from './expectation.ts';

export interface PromiseContext {
  readonly expect: typeof expect;
  /** Called after the test, whether it passed or failed. */
  readonly onTestFinished: (end: () => Promise<void> | void) => void;
  /** Reports that the test could not be checked in full. It may throw. Without it, the test counts as passed. */
  readonly skip?: (reason: string) => void;
}

type Body = (context: PromiseContext) => Promise<void> | void;

/** A test framework. */
export interface Harness {
  /** `concurrent`: the tests of this group run at the same time. */
  group(name: string, concurrent: boolean, body: () => void): void;
  promise(name: string, body: Body): void;
  /** A test that does not apply to this registry. */
  inapplicable(name: string, reason: string): void;
  before(body: () => Promise<void>): void;
  after(body: () => Promise<void>): void;
}

let current: Harness | undefined;

/** Tests that `collect` creates belong to `harness`. */
export function withHarness(harness: Harness, collect: () => void): void {
  const before = current;
  current = harness;
  try {
    collect();
  } finally {
    current = before;
  }
}

function currentHarness(): Harness {
  if (current === undefined) throw new Error('no harness collects promises now');
  return current;
}

export function describe(name: string, body: () => void): void {
  currentHarness().group(name, false, body);
}
describe.concurrent = (name: string, body: () => void): void =>
  currentHarness().group(name, true, body);

export function it(name: string, body: Body): void {
  const harness = currentHarness();
  harness.promise(name, (context) => {
    finishedOf = (end) => context.onTestFinished(end);
    return body(context);
  });
}

/** A test that does not apply if `lacks` has a reason. */
it.unless = (lacks: string | undefined, name: string, body: Body): void => {
  if (lacks === undefined) it(name, body);
  else currentHarness().inapplicable(name, lacks);
};

type RowArguments<Row> = Row extends readonly [infer First, infer Second] ? [First, Second] : [Row];

/** One test for each row. Its values replace `%s` in the name, in order. */
it.each =
  <const Row extends string | readonly [unknown, unknown]>(rows: readonly Row[]) =>
  (name: string, body: (...parts: RowArguments<Row>) => Promise<void>) => {
    for (const row of rows) {
      const parts: readonly unknown[] = typeof row === 'string' ? [row] : row;
      const left = [...parts];
      it(
        name.replaceAll('%s', () => String(left.shift())),
        () => body(...(parts as RowArguments<Row>)),
      );
    }
  };

export function beforeAll(body: () => Promise<void>): void {
  currentHarness().before(body);
}
export function afterAll(body: () => Promise<void>): void {
  currentHarness().after(body);
}

let finishedOf: PromiseContext['onTestFinished'] = () => {
  throw new Error('no promise is being tried');
};

/** Like `context.onTestFinished`, for tests that run one after the other. */
export function onTestFinished(end: () => Promise<void> | void): void {
  finishedOf(end);
}
