// What `.ci/run` runs beside `npm test`. All other test files are left to `npm run test:all` and the longer suites.

import { find } from './select.ts';

/** Every kind of registry, the other peers, the browser and the desktop program have a quick set. */
export const quickSets = [
  'test/interop/*/contract.test.ts',
  'test/interop/{monitoring,nacos/version-2,zookeeper/access,serf/membership,serf/keys,serf/events-and-queries}.test.ts',
  'test/interop/frameworks/quick.test.ts',
  'test/interop/manual/commands.test.ts',
  'test/ui/**/*.test.ts',
  'test/desktop/{first-run,lifecycle,packaged,sandbox,secrets,security,tray}.test.ts',
  'test/!(interop|ui|desktop)/**/*.test.ts',
];

/** The tests that start the most processes, or take the most processor time. */
export const heavy = [
  'test/calls/move.test.ts',
  'test/cluster/{bad-input,etcd-pod,etcd-tls,rules-at-three,simulation}.test.ts',
  'test/driver-{kit/conformance,kit/faults,zoo/zoo}.test.ts',
  'test/e2e/{capacity,clone,doctor,figures,impact,machine-faults,moved,notify,results,wrong-registry}.test.ts',
  'test/fail-closed/settings.test.ts',
  'test/fleet/{installer,machines,recovery,replica-machines,upgrade,upgrade-failures}.test.ts',
  'test/network/{first-sites,laptop,two-adapters,workstation}.test.ts',
  'test/{package/sbom,pool/away,pool/managed-settings,pool/names,pool/secure,pool/setup,replication/quiet-sites}.test.ts',
  'test/ui/{agreement,real-daemon,samples}.test.ts',
  'test/web/{flood,start}.test.ts',
];

/** Saved histories of the pool test: one for each subject. */
export const quickHistories = [
  'calls-after-withdrawal',
  'cut-off',
  'follower-matrix',
  'move-at-edge',
  'withheld-from-successor',
];

export function quickFiles(): readonly string[] {
  const leftOut = find(heavy);
  return find(quickSets).filter((file) => !leftOut.includes(file));
}
