// The longer suites: which test files each one runs, and which changes call for it. Every test file is in exactly one.

export interface Suite {
  /** Its test files, as globs. A file belongs to the first suite that matches it. */
  readonly tests: readonly string[];
  /** A change to one of these files or folders calls for the suite. So does a change to its tests and their folders. */
  readonly paths: readonly string[];
}

const drivers = 'daemon/registry/drivers';

/** What every kind of registry shares. */
const registryCore = [
  'daemon/registry/{*.ts,catalog,codec,http,informer,servers,writer}',
  'daemon/driver-kit/conformance',
  'test/contract',
  'test/interop/servers',
];

const kind = (name: string, more: readonly string[] = []): Suite => ({
  tests: [`test/interop/${name}/**`, ...more],
  paths: [`${drivers}/${name}`, ...registryCore],
});

export const suites: Readonly<Record<string, Suite>> = {
  consul: kind('consul'),
  eureka: kind('eureka'),
  kubernetes: {
    tests: ['test/interop/kubernetes/**'],
    paths: [`${drivers}/kubernetes`, ...registryCore, 'docs/kubernetes', 'build/helm'],
  },
  nacos: kind('nacos'),
  zookeeper: kind('zookeeper'),
  servicecenter: {
    tests: [
      'test/interop/{servicecenter,e2e,java-client}/**',
      'test/interop/{held-removals,lab-differential,servicecenter-transcripts}.test.ts',
    ],
    paths: [`${drivers}/servicecenter`, ...registryCore, 'daemon/{lab,sync}', 'test/e2e'],
  },
  kinds: {
    tests: ['test/interop/kinds/**'],
    paths: ['daemon/{registry,model}', 'daemon/sync/{plan,rules,export}'],
  },
  frameworks: {
    tests: ['test/interop/frameworks/**'],
    paths: [
      `${drivers}/servicecenter`,
      'daemon/model/frameworks.ts',
      'daemon/monitor/explain',
      'daemon/sync/{apply,plan,rules}',
    ],
  },
  move: {
    tests: ['test/interop/{move,import}/**'],
    paths: [
      'daemon/{,cli/}{move,import}',
      'daemon/{model,sync}/move*',
      'daemon/sync/rules/former-names.ts',
    ],
  },
  manual: {
    tests: ['test/interop/manual/**', 'test/docs/**', 'build/references/**'],
    paths: ['docs', 'daemon/{cli,config/schema.ts}', 'proto/{control,locales}'],
  },
  replicas: {
    tests: ['test/interop/cluster/**', 'test/cluster/**'],
    paths: ['daemon/{app,ha}', 'daemon/{store,support}/etcd', 'renderer/replicas'],
  },
  gossip: {
    tests: ['test/interop/serf/**', 'test/gossip/**', 'daemon/mesh/gossip/**'],
    paths: ['daemon/mesh/membership'],
  },
  network: {
    tests: ['test/interop/{edge,proxy}/**', 'test/{network,pool,replication,fail-closed}/**'],
    paths: [
      'daemon/mesh',
      'daemon/support/{proxy,dial*}',
      'proto/proxy',
      'proto/syncer/{link,pool,replication}',
    ],
  },
  calls: {
    tests: ['test/interop/calls/**', 'test/calls/**'],
    paths: [
      'daemon/calls',
      'daemon/{model,sync/export}/call*',
      'proto/syncer/calls',
      'docs/guides/calls.md',
    ],
  },
  'go-syncer': {
    tests: ['test/interop/go-syncer/**'],
    paths: ['daemon/{config,mesh,store}/go-syncer', 'proto/syncer/go'],
  },
  windows: {
    tests: ['test/interop/windows/npm-test.test.ts'],
    paths: [
      'package{,-lock}.json',
      'daemon/*.mjs',
      'proto/{control/address.ts,service,system}',
      'build/{test-tags,vitest.config}.ts',
      'test/support',
    ],
  },
  install: {
    tests: ['test/interop/{install,upgrade,windows}/**', 'test/{bundle,package}/**'],
    paths: [
      'package{,-lock}.json',
      'daemon/{*.mjs,store}',
      'daemon/support/{sqlite,system-ca.ts}',
      'build/{daemon.ts,installer.mjs,prepare.mjs,etcd,package,release}',
      'proto/service',
    ],
  },
  systemd: {
    tests: ['test/interop/systemd/**'],
    paths: [
      'build/package/{linux,headless}',
      'daemon/app/{run-daemon,shutdown,systemd-notifier}.ts',
      'daemon/calls/gateway/{main,handover}.ts',
      'daemon/{cli/setup,upgrade}',
      'daemon/cli/commands/uninstall.ts',
      'proto/{service,setup}',
    ],
  },
  overload: {
    tests: ['test/interop/soak/overload.test.ts'],
    paths: ['daemon/registry/{informer,writer}', 'daemon/sync/apply'],
  },
  soak: { tests: ['test/interop/soak/**'], paths: ['daemon/registry/{informer,writer}'] },
  simulation: {
    tests: ['test/simulation/**'],
    paths: [
      'daemon/{sync,model,store/sqlite,monitor/notify}',
      'daemon/registry/{*.ts,informer,writer}',
    ],
  },
  pool: {
    tests: ['test/random-pool/**'],
    paths: ['daemon/{app,ha,mesh,sync,upgrade}', 'daemon/monitor/health', 'daemon/api/control'],
  },
  browser: {
    tests: ['test/ui/**'],
    paths: [
      'renderer',
      'proto/{control,gen,ipc,locales,setup,status,text}',
      'daemon/{api,monitor}',
      'build/manual',
    ],
  },
  fleet: {
    tests: ['test/desktop/{managed-edges,outages}.test.ts'],
    paths: [
      'daemon/api/control/fleet',
      'daemon/config/live',
      'proto/status/{causes,failures,fleet,incidents}*',
      'renderer/{manage,all-sites}',
    ],
  },
  desktop: {
    tests: ['test/desktop/**'],
    paths: ['main', 'proto/ipc', 'build/{main.ts,manual,package}'],
  },
  system: {
    tests: ['test/*/**'],
    paths: ['daemon', 'proto/!(locales)', 'test/support', 'docs/monitoring'],
  },
  unit: { tests: ['{daemon,proto,build,renderer,main}/**'], paths: [] },
};

/** How much the random and the long tests do. Variables that the caller has set win. */
export const sizes = {
  short: {
    TEST_NIGHTLY: '1',
    TEST_SEEDS: '30',
    TEST_PROPERTY_RUNS: '100',
    TEST_CHAOS_ROUNDS: '5',
    TEST_SHORT_CACHES: '1',
    SOAK_MINUTES: '3',
  },
  full: { TEST_NIGHTLY: '1', TEST_SEEDS: '2000', TEST_FUZZ_RUNS: '1000000' },
};
