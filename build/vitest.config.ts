// The projects: `unit` beside the source, with the simulations; `slow`, those of them that take seconds;
// `node-sqlite`, the store's tests with its other library;
// `journey`, `system` and `pool` with built daemons; `browser` with Chromium; `interop` with real peers; `desktop` with a
// real Electron; `alone`, whose tests need the machine for themselves.
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';
import { LongestFirst } from './longest-first.ts';
import { ProgressReporter } from './progress-reporter.ts';
import { SkipReporter } from './skip-reporter.ts';
import { quickFiles } from './suites/quick.ts';
import { ResultsReporter } from './suites/results.ts';
import { find } from './suites/select.ts';
import { sizes } from './suites/table.ts';
import { slowAmong } from './suites/times.ts';
import { testTags } from './test-tags.ts';

const root = fileURLToPath(new URL('..', import.meta.url));

// Most processes of a test run are Nodes that load the same modules: compiled once, not by each.
process.env.NODE_COMPILE_CACHE ??= `${root}node_modules/.cache/compiled`;

/** What the scripts of package.json set, unless the caller has. They cannot say it in a way that cmd.exe understands. */
const defaultsOfScripts: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  test: { TEST_SEEDS: '3' },
  'test:nightly': sizes.full,
  'test:soak': { TEST_NIGHTLY: '1', SOAK_MINUTES: '120' },
};
const defaults = { TEST_SEEDS: '15', ...defaultsOfScripts[process.env.npm_lifecycle_event ?? ''] };
for (const [name, value] of Object.entries(defaults)) process.env[name] ??= value;

const isNpmTest = process.env.npm_lifecycle_event === 'test';
const isWatching = process.env.npm_lifecycle_event === 'test:watch';

// These tests only talk to their own servers. Some of the others download programs, and need the machine's proxy.
if (isNpmTest) {
  const proxyVariables = Object.keys(process.env).filter((name) => /_proxy$/i.test(name));
  for (const name of proxyVariables) Reflect.deleteProperty(process.env, name);
}

const {
  TEST_NIGHTLY: nightly,
  TEST_SUITE: suite,
  TEST_FILES: fileList,
  TEST_RESULTS: resultLog,
} = process.env;

/**
 * Returns the time limit of a test. It only ends tests that hang, so it leaves room for a busy machine. At night,
 * properties get up to a thousand times as many inputs.
 */
const limitMs = (byDayMs: number): number => (nightly === '1' ? 1_800_000 : byDayMs);

const journey = 'test/e2e/journey.test.ts';
const histories = 'test/random-pool/histories.test.ts';
const usingSqlite = [
  'daemon/support/sqlite/open.test.ts',
  'daemon/store/{sqlite,go-syncer}/*.test.ts',
  'daemon/config/data-dir.test.ts',
  'daemon/move/carry-history.test.ts',
];
const alone = [
  'test/gossip/flood.test.ts',
  'test/interop/soak/overload.test.ts',
  'test/interop/soak/soak.test.ts',
  // At night it runs whole suites, with drivers that give a call 2 s. Beside long property tests, that is too little.
  ...(nightly === '1' ? ['test/driver-kit/conformance.test.ts'] : []),
];

const buildProgram = 'test/support/build-program.ts';

type Options = NonNullable<TestProjectInlineConfiguration['test']>;

/** The files of this run, if it is limited to a list in the file `TEST_FILES`, or to the quick sets of CI. */
const listed = fileList === undefined ? undefined : readFileSync(fileList, 'utf8').split('\n');
const chosen = listed ?? (suite === 'quick' ? quickFiles() : undefined);

const units = [
  '{daemon,proto,build,renderer,main}/**/*.test.ts',
  'test/{simulation,random-pool}/**/*.test.ts',
];
/** The main simulation always belongs to `npm test`, with few seeds. */
const slowUnits = slowAmong(find(units)).filter(
  (file) => ![histories, 'test/simulation/simulation.test.ts'].includes(file),
);
/** The paths after `npm test --`. */
const filters = isNpmTest ? process.argv.slice(process.argv.indexOf('journey') + 1) : [];
const isAsked = (file: string): boolean => filters.some((filter) => file.includes(filter));
/** A slow file runs if nothing else was asked for. */
const leftOut =
  filters.length > 0 &&
  find(units)
    .filter(isAsked)
    .every((file) => slowUnits.includes(file))
    ? []
    : slowUnits;

function project(name: string, include: string[], options: Options): { test: Options } {
  return {
    test: {
      name,
      root,
      include:
        chosen === undefined ? include : find(include).filter((file) => chosen.includes(file)),
      environment: 'node',
      tags: testTags,
      setupFiles: ['build/property-seed.ts'],
      // Shares loaded modules between the test files of a process, which saves a third to a half of the time.
      isolate: false,
      // Node runs the sources as they are, in half the time. Only watching needs Vite's graph of the modules.
      experimental: { viteModuleRunner: isWatching, nodeLoader: false },
      testTimeout: limitMs(240_000),
      hookTimeout: 120_000,
      // The default of one second is too little for a busy machine.
      expect: { poll: { timeout: 20_000 } },
      ...options,
    },
  };
}

export default defineConfig({
  root,
  test: {
    projects: [
      project('unit', units, { exclude: [histories, ...leftOut], testTimeout: limitMs(120_000) }),
      project('slow', slowUnits, { testTimeout: limitMs(120_000) }),
      project('node-sqlite', usingSqlite, {
        testTimeout: limitMs(120_000),
        // As on a system where the binary of better-sqlite3 does not load. Workers inherit the flag.
        execArgv: ['--no-addons'],
        env: { TEST_SQLITE: 'node:sqlite' },
      }),
      project('journey', [journey], { globalSetup: buildProgram }),
      project('system', ['test/**/*.test.ts'], {
        globalSetup: buildProgram,
        exclude: ['test/{simulation,random-pool,ui,interop,desktop}/**', journey, ...alone],
        // More workers than cores, because these tests spend much of their time waiting. With six, some exceed their time limits.
        maxWorkers: suite === 'quick' ? 5 : 3,
        sequence: { groupOrder: 1 },
      }),
      project('browser', ['test/ui/**/*.test.ts'], {
        globalSetup: [buildProgram, 'test/ui/support/build-page.ts'],
        // These hardly wait. With more workers, the longest file would end long after the others.
        maxWorkers: 4,
        // Not beside the others: some add network interfaces, and Chromium then aborts its requests.
        sequence: { groupOrder: 2 },
      }),
      project('interop', ['test/interop/**/*.test.ts'], {
        globalSetup: buildProgram,
        exclude: alone,
        testTimeout: limitMs(900_000),
        hookTimeout: 300_000,
        // Each file starts its own servers. Only three at once, because a Java server needs a core to start.
        maxWorkers: 3,
        sequence: { groupOrder: 3 },
      }),
      project('desktop', ['test/desktop/**/*.test.ts'], {
        globalSetup: 'test/desktop/global-setup.ts',
        testTimeout: 300_000,
        hookTimeout: 300_000,
        maxWorkers: 2,
        sequence: { groupOrder: 4 },
      }),
      project('pool', [histories], {
        globalSetup: buildProgram,
        testTimeout: limitMs(900_000),
        // A history mostly waits. But with more at once, replicas on two slow cores lose their lead while the pools start.
        maxConcurrency: 4,
        sequence: { groupOrder: 5 },
      }),
      project('alone', alone, {
        globalSetup: buildProgram,
        maxWorkers: 1,
        sequence: { groupOrder: 6 },
      }),
    ],
    sequence: { sequencer: LongestFirst },
    reporters: [
      isNpmTest
        ? new ProgressReporter(filters.length > 0 ? leftOut.filter(isAsked) : leftOut, filters)
        : 'default',
      new SkipReporter(),
      ...(resultLog === undefined ? [] : [new ResultsReporter(resultLog)]),
    ],
    silent: isNpmTest && 'passed-only',
    coverage: { provider: 'v8', include: ['daemon/**/*.ts'] },
    maxWorkers: 4,
  },
});
