// Runs the longest test files first, because a long one at the end would leave the others idle. Vitest only knows
// the durations after a first run, and CI always starts with a fresh checkout.

import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** What takes half a minute or more, longest first. */
const long = [
  'interop/cluster/chaos',
  'interop/serf/loss',
  'interop/cluster/etcd-faults',
  'interop/kinds/kinds',
  'interop/install/checkout',
  'interop/eureka/contract',
  'ui/pages',
  'ui/actions',
  'e2e/faults',
  'network/laptop',
  'cluster/walk-through',
  'driver-kit/conformance',
  'e2e/injected-faults',
  'cluster/etcd-members',
  'contract/lab',
  'cluster/three-as-one',
  'cluster/migration',
  'driver-zoo/zoo',
  'cluster/bad-input',
  'network/first-sites',
  'bundle/shipped-program',
  'e2e/network-faults',
  'cluster/etcd-tls',
  'e2e/lost-registry',
  'fail-closed/daemons',
  'e2e/clone',
];

export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const place = ({ moduleId }: TestSpecification): number => {
      const at = long.findIndex((name) => moduleId.endsWith(`/test/${name}.test.ts`));
      return at === -1 ? long.length : at;
    };
    const sorted = await super.sort(files);
    return sorted.toSorted((one, other) => place(one) - place(other));
  }
}
