// The saved histories: regression tests, some of which are expected to fail until their fault is fixed.

import { globSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Document, isMap, parse, visit } from 'yaml';
import * as z from 'zod';
import { networks, policies, type Failure, type History, type Result } from './history.ts';
import { operations, recovery } from './operations/index.ts';

export interface Saved extends History {
  readonly name: string;
  /** What is right, in one sentence. */
  readonly about?: string;
  readonly expected?: {
    /** The history has to show the first kind. The others may follow from the same fault. */
    readonly failures: readonly string[];
    /** In other histories, these kinds count as this fault if each of these regular expressions matches a pair. */
    readonly after: readonly string[];
    /** It is a race, so a run may also pass. */
    readonly isRace?: boolean;
  };
}

const folder = path.join(import.meta.dirname, 'histories');

const flag = z.boolean().optional();
const words = z.array(z.string());
const schema = z.strictObject({
  about: z.string().optional(),
  expected: z.strictObject({ failures: words.min(1), after: words, isRace: flag }).optional(),
  isClosed: z.boolean(),
  hasFastClock: flag,
  isFramed: flag,
  hasManager: flag,
  hasOneWayIn: flag,
  sites: z.array(
    z.strictObject({
      id: z.string(),
      network: z.enum(networks).optional(),
      absence: z.enum(policies).optional(),
      exports: z.array(z.looseObject({})).optional(),
      hasReplicas: flag,
      hasCalls: flag,
      hasLocalAddresses: flag,
      hasNoOwnService: flag,
      isReleased: flag,
      isUninvited: flag,
      isLimited: flag,
    }),
  ),
  steps: z.array(
    z.strictObject({
      do: z.enum([recovery, ...Object.keys(operations)]),
      at: z.string(),
      atFollower: flag,
      other: z.string().optional(),
      value: z.string().optional(),
      afterMs: z.number().optional(),
    }),
  ),
});

/** Reads YAML or JSON. */
export function readSaved(file: string): Saved {
  const { data, error } = schema.safeParse(parse(readFileSync(file, 'utf8')));
  if (error !== undefined) throw new Error(`${file} is no history:\n${z.prettifyError(error)}`);
  if (data.hasFastClock === true && data.sites.some((one) => one.hasReplicas ?? one.isReleased))
    throw new Error(`${file}: replicas and the last release need real time. Remove hasFastClock.`);
  const ids = data.sites.map(({ id }) => id);
  const unknown = data.steps
    .flatMap(({ at, other = at }) => [at, other])
    .find((id) => !ids.includes(id));
  if (unknown !== undefined)
    throw new Error(`${file}: a step names '${unknown}'. Use ${ids.join(', ')}.`);
  return { ...(data as unknown as History), name: path.parse(file).name };
}

export function savedHistories(): readonly Saved[] {
  return globSync('*.yaml', { cwd: folder })
    .sort()
    .map((name) => readSaved(path.join(folder, name)));
}

/** Saves a regression test, and returns its file. */
export function save(
  name: string,
  about: string,
  { isClosed, hasFastClock, isFramed, hasManager, hasOneWayIn, sites, steps }: History,
): string {
  const document = new Document({
    about,
    isClosed,
    hasFastClock,
    isFramed,
    hasManager,
    hasOneWayIn,
    sites,
    steps,
  });
  // One line for each site and step.
  visit(document, (key, node) => {
    if (typeof key === 'number' && isMap(node)) node.flow = true;
  });
  const file = path.join(folder, `${name}.yaml`);
  writeFileSync(file, document.toString({ lineWidth: 0 }));
  return file;
}

/** Returns the expected failure that explains a failure, if there is one. */
export function explanationOf(
  { kind, pairCount }: Failure,
  { pairs }: Pick<Result, 'pairs'>,
  known: readonly Saved[],
): Saved | undefined {
  const before = pairs.slice(0, pairCount).flat();
  const hasHappened = (pattern: string): boolean =>
    before.some((pair) => new RegExp(`^(${pattern})`).test(pair));
  return known.find(
    ({ expected }) =>
      expected?.failures.includes(kind) === true && expected.after.every(hasHappened),
  );
}
