// Runs the longest test files first, because a long one at the end would leave the others idle. Vitest only knows
// the durations after a first run, and CI always starts with a fresh checkout.

import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** What takes half a minute or more, longest first in each project. */
const long = [
  'interop/cluster/chaos',
  'interop/serf/loss',
  'interop/cluster/etcd-faults',
  'interop/kinds/kinds',
  'interop/install/checkout',
  'interop/eureka/contract',
  'interop/nacos/contract',
  'interop/kubernetes/contract',
  'interop/zookeeper/contract',
  'interop/consul/contract',
  'interop/servicecenter/contract',
  'interop/serf/membership',
  'interop/install/npm-package',
  'interop/nacos/e2e',
  'interop/eureka/e2e',
  'interop/kinds/names',
  'desktop/packaged',
  'desktop/first-run',
  'desktop/system-service',
  'desktop/ways-out',
  'desktop/updates',
  'desktop/notifications',
  'desktop/secrets',
  'ui/scenarios',
  'ui/accessibility',
  'ui/real-daemon',
  'ui/actions',
  'ui/site',
  'ui/rules',
  'ui/set-up',
  'ui/overview',
  'driver-kit/conformance',
  'fail-closed/settings',
  'pool/names',
  'calls/two-sites',
  'contract/lab',
  'cluster/walk-through',
  'cluster/three-as-one',
  'network/laptop',
  'cluster/etcd-members',
  'e2e/faults',
  'cluster/etcd-tls',
  'cluster/bad-input',
  'fail-closed/daemons',
  'network/first-sites',
  'driver-zoo/zoo',
  'bundle/shipped-program',
  'cluster/etcd-store',
  'cluster/migration',
  'e2e/compatibility',
  'pool/outsider',
  'e2e/restarts',
  'e2e/lost-registry',
  'e2e/clone',
  'pool/away',
  'network/edge-sites',
  'e2e/injected-faults',
  'drivers/nacos/cluster',
  'simulation/mutations',
  'drivers/servicecenter/source',
  'gossip/worker/worker-pool',
  'cli/run-cli',
  'interface/run',
  'gossip/simulation/simulation',
];

export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const place = ({ moduleId }: TestSpecification): number => {
      const at = long.findIndex((name) => moduleId.endsWith(`/${name}.test.ts`));
      return at === -1 ? long.length : at;
    };
    // Projects stay together, because a worker loses its loaded modules when it changes to another project.
    const projects = Map.groupBy(await super.sort(files), ({ project }) => project);
    return [...projects.values()].flatMap((ofProject) =>
      ofProject.toSorted((one, other) => place(one) - place(other)),
    );
  }
}
