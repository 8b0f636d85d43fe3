// The answer for copies that are in order, but that no application here can see.

import type { InstanceRow } from '../../sync/types.ts';
import { answer, type Answer } from './answer.ts';

/** Unless `isStrict`, it has the code `here`, as in earlier versions. */
export function invisibleCopies(
  service: string,
  instances: readonly InstanceRow[],
  isStrict = false,
): Answer | undefined {
  const reasonOf = ({ view }: InstanceRow) =>
    view?.differences.find(({ kind }) => kind === 'invisible')?.reason;
  const [first] = instances;
  const reason = first && reasonOf(first);
  if (first === undefined || reason === undefined || !instances.every(reasonOf)) return undefined;
  const site = first.originCluster;
  const found = answer('invisible', { service, site, reason }, 'add-rule', site);
  return isStrict ? found : { ...found, code: 'here' };
}
