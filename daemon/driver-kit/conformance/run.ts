// Runs the suite without a test framework. Each test has a deadline and a transcript.

import { AsyncLocalStorage } from 'node:async_hooks';
import { eachLimited } from '../../registry/each-limited.ts';
import { expect } from './expectation.ts';
import type { Lacks, RegistryFixture } from './fixture.ts';
import { withHarness, type Harness, type PromiseContext } from './harness.ts';
import { recordDriver, type TranscriptLine, type TranscriptSink } from './record.ts';
import { collectPromises } from './suite.ts';

/** The result of one test. */
export interface PromiseResult {
  readonly group: string;
  readonly name: string;
  readonly outcome: 'kept' | 'broken' | 'inapplicable';
  /** Why it failed, or does not apply. */
  readonly reason: string;
  readonly durationMs: number;
  readonly transcript: readonly TranscriptLine[];
}

export interface RunOptions {
  readonly makeFixture: () => Promise<RegistryFixture>;
  readonly lacks?: Lacks;
  /** Run only tests whose `group: name` contains this. */
  readonly only?: string;
  /** Time limit of one test. The slowest waits for two leases of 20 s. */
  readonly deadlineMs?: number;
  /** How many tests of a concurrent group run at the same time, each with its own registry. */
  readonly atOnce?: number;
  /** Called after each test. */
  readonly onResult?: (result: PromiseResult) => void;
}

interface TestCase {
  readonly name: string;
  readonly body: ((context: PromiseContext) => Promise<void> | void) | undefined;
  readonly reason: string;
}

interface Group {
  readonly name: string;
  readonly concurrent: boolean;
  readonly entries: TestCase[];
  readonly before: (() => Promise<void>)[];
  readonly after: (() => Promise<void>)[];
}

interface TestRun {
  readonly concurrent: boolean;
  readonly startedMs: number;
  readonly lines: TranscriptLine[];
}

const defaultDeadlineMs = 240_000;
/** Enough for a whole group, because registries for tests are usually small. */
const defaultConcurrency = 16;
/** Most lines in the transcript of one test. */
const maxLines = 400;

/** Returns the results in the order of the suite. */
export async function tryPromises(options: RunOptions): Promise<readonly PromiseResult[]> {
  const { deadlineMs = defaultDeadlineMs, atOnce = defaultConcurrency } = options;
  const storage = new AsyncLocalStorage<TestRun>();
  let current: TestRun | undefined;

  const sinkOf = (): (() => TranscriptSink) => {
    const mine = storage.getStore();
    // Tests of a group may share a driver, so its transcript belongs to the test that runs now.
    return () => (kind, text) => {
      const run = mine?.concurrent === true ? mine : current;
      if (run === undefined || run.lines.length >= maxLines) return;
      run.lines.push({ atMs: Math.round(performance.now() - run.startedMs), kind, text });
    };
  };
  const makeFixture = async (): Promise<RegistryFixture> => {
    const fixture = await options.makeFixture();
    return {
      ...fixture,
      createDriver: (settings) => recordDriver(fixture.createDriver(settings), sinkOf()),
    };
  };

  const runOne = async (group: Group, entry: TestCase): Promise<PromiseResult> => {
    const { name, body } = entry;
    const base = { group: group.name, name };
    if (body === undefined) {
      const result = { ...base, durationMs: 0, transcript: [], reason: entry.reason };
      return { ...result, outcome: 'inapplicable' };
    }
    const run: TestRun = {
      concurrent: group.concurrent,
      startedMs: performance.now(),
      lines: [],
    };
    if (!group.concurrent) current = run;
    const ends: (() => Promise<void> | void)[] = [];
    let reason: string | undefined;
    const skips: string[] = [];
    try {
      const context = {
        expect,
        onTestFinished: (end: () => Promise<void> | void) => ends.push(end),
        skip: (why: string) => skips.push(why),
      };
      const trying = storage.run(run, async () => body(context as PromiseContext));
      await withDeadline(trying, deadlineMs);
    } catch (error) {
      reason = reasonOf(error);
    }
    for (const end of ends.reverse()) {
      try {
        await withDeadline(Promise.resolve(end()), deadlineMs);
      } catch (error) {
        reason ??= `afterwards: ${reasonOf(error)}`;
      }
    }
    const durationMs = Math.round(performance.now() - run.startedMs);
    const unbroken = skips.length === 0 ? 'kept' : 'inapplicable';
    return {
      ...base,
      durationMs,
      outcome: reason === undefined ? unbroken : 'broken',
      reason: reason ?? skips.join('; '),
      transcript: run.lines,
    };
  };

  const results: PromiseResult[] = [];
  const note = (result: PromiseResult): void => {
    results.push(result);
    options.onResult?.(result);
  };
  for (const group of collect(makeFixture, options.lacks ?? {})) {
    const entries = group.entries.filter(({ name }) =>
      // As it is displayed.
      `${group.name}: ${name}`.includes(options.only ?? ''),
    );
    if (entries.length === 0) continue;
    try {
      for (const before of group.before) await withDeadline(before(), deadlineMs);
    } catch (error) {
      const reason = `before all of them: ${reasonOf(error)}`;
      for (const { name } of entries) {
        const base = { group: group.name, name, durationMs: 0, transcript: [] };
        note({ ...base, outcome: 'broken', reason });
      }
      continue;
    }
    if (group.concurrent) {
      const tried = new Map<TestCase, PromiseResult>();
      await eachLimited(entries, atOnce, async (entry) => {
        tried.set(entry, await runOne(group, entry));
      });
      // In the order of the suite, not in the order in which they ended.
      for (const entry of entries) note(tried.get(entry)!);
    } else {
      for (const entry of entries) note(await runOne(group, entry));
    }
    current = undefined;
    for (const after of group.after) await withDeadline(after(), deadlineMs).catch(() => undefined);
  }
  return results;
}

function collect(makeFixture: () => Promise<RegistryFixture>, lacks: Lacks): readonly Group[] {
  const groups: Group[] = [];
  const open = (): Group => {
    const group = groups.at(-1);
    if (group === undefined) throw new Error('a promise outside of a group');
    return group;
  };
  const harness: Harness = {
    group(name, concurrent, body) {
      groups.push({ name, concurrent, entries: [], before: [], after: [] });
      body();
    },
    promise: (name, body) => open().entries.push({ name, body, reason: '' }),
    inapplicable: (name, reason) => open().entries.push({ name, body: undefined, reason }),
    before: (body) => open().before.push(body),
    after: (body) => open().after.push(body),
  };
  withHarness(harness, () => collectPromises(makeFixture, lacks));
  return groups;
}

export async function withDeadline<Result>(
  work: Promise<Result>,
  deadlineMs = defaultDeadlineMs,
): Promise<Result> {
  const { promise, reject } = Promise.withResolvers<never>();
  const timer = setTimeout(
    () => reject(new Error(`it did not end within ${deadlineMs / 1_000} s`)),
    deadlineMs,
  );
  try {
    return await Promise.race([work, promise]);
  } finally {
    clearTimeout(timer);
  }
}

function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const cause = error.cause instanceof Error ? ` (${error.cause.message})` : '';
  const place = /conformance\/([\w-]+\.[tj]s:\d+)/.exec(error.stack ?? '')?.[1];
  return `${error.message}${cause}${place === undefined ? '' : ` [${place}]`}`;
}
