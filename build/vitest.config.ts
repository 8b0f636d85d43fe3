// The projects: `unit` beside the source, `across` in test/, `browser` with Chromium,
// `interop` with real peers, `desktop` with a real Electron, and `alone`, whose nightly tests need the machine for themselves.
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { LongestFirst } from './longest-first.ts';
import { SkipReporter } from './skip-reporter.ts';
import { testTags } from './test-tags.ts';

const root = fileURLToPath(new URL('..', import.meta.url));

// Most processes of a test run are Nodes that load the same modules: compiled once, not by each.
process.env.NODE_COMPILE_CACHE ??= `${root}node_modules/.cache/compiled`;

/** What the scripts of package.json set, unless the caller has. They cannot say it in a way that cmd.exe understands. */
const defaultsOfScripts: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'test:nightly': { TEST_NIGHTLY: '1', TEST_SEEDS: '2000', TEST_FUZZ_RUNS: '1000000' },
  'test:soak': { TEST_NIGHTLY: '1', SOAK_MINUTES: '120' },
};
const defaults = { TEST_SEEDS: '15', ...defaultsOfScripts[process.env.npm_lifecycle_event ?? ''] };
for (const [name, value] of Object.entries(defaults)) process.env[name] ??= value;

/**
 * Returns the time limit of a test. It only ends tests that hang, so it leaves room for a busy machine. At night,
 * properties get up to a thousand times as many inputs.
 */
const limitMs = (byDayMs: number): number =>
  process.env.TEST_NIGHTLY === '1' ? 1_800_000 : byDayMs;
const alone = [
  'test/gossip/flood.test.ts',
  'test/interop/kinds/delay.test.ts',
  'test/interop/soak/overload.test.ts',
  'test/interop/soak/soak.test.ts',
  // At night it runs whole suites, with drivers that give a call 2 s. Beside long property tests, that is too little.
  ...(process.env.TEST_NIGHTLY === '1' ? ['test/driver-kit/conformance.test.ts'] : []),
];

const common = {
  root,
  environment: 'node',
  tags: testTags,
  setupFiles: ['build/property-seed.ts'],
  // Shares loaded modules between the test files of a process, which saves a third to a half of the time.
  isolate: false,
  testTimeout: limitMs(60_000),
  hookTimeout: 60_000,
};

export default defineConfig({
  root,
  test: {
    projects: [
      {
        test: {
          ...common,
          name: 'unit',
          include: ['{daemon,proto,build,renderer,main}/**/*.test.ts'],
        },
      },
      {
        test: {
          ...common,
          name: 'across',
          globalSetup: 'test/support/build-program.ts',
          include: ['test/**/*.test.ts'],
          exclude: ['test/ui/**', 'test/interop/**', 'test/desktop/**', ...alone],
          testTimeout: limitMs(240_000),
        },
      },
      {
        test: {
          ...common,
          name: 'browser',
          globalSetup: ['test/support/build-program.ts', 'test/ui/support/build-page.ts'],
          include: ['test/ui/**/*.test.ts'],
          testTimeout: limitMs(240_000),
          // These hardly wait. With more workers, the longest file would end long after the others.
          maxWorkers: 4,
          // Not beside the others: some add network interfaces, and Chromium then aborts its requests.
          sequence: { groupOrder: 1 },
        },
      },
      {
        test: {
          ...common,
          name: 'interop',
          globalSetup: 'test/support/build-program.ts',
          include: ['test/interop/**/*.test.ts'],
          exclude: alone,
          testTimeout: limitMs(900_000),
          hookTimeout: 300_000,
          // Each file starts its own servers. Only three at once, because a Java server needs a core to start.
          maxWorkers: 3,
          sequence: { groupOrder: 2 },
        },
      },
      {
        test: {
          ...common,
          name: 'desktop',
          include: ['test/desktop/**/*.test.ts'],
          globalSetup: 'test/desktop/global-setup.ts',
          testTimeout: 300_000,
          hookTimeout: 300_000,
          maxWorkers: 2,
          sequence: { groupOrder: 3 },
        },
      },
      {
        test: {
          ...common,
          name: 'alone',
          globalSetup: 'test/support/build-program.ts',
          include: alone,
          maxWorkers: 1,
          sequence: { groupOrder: 4 },
        },
      },
    ],
    sequence: { sequencer: LongestFirst },
    reporters: ['default', new SkipReporter()],
    coverage: { provider: 'v8', include: ['daemon/**/*.ts'] },
    // More workers than cores, because the tests spend much of their time waiting.
    maxWorkers: 6,
  },
});
