// The answer for copies that are in order, but that no application here can see.

import type { InstanceRow } from '../../sync/types.ts';
import { answer, type Answer } from './answer.ts';

export function invisibleCopies(
  service: string,
  instances: readonly InstanceRow[],
): Answer | undefined {
  const differenceOf = ({ view }: InstanceRow) =>
    view?.differences.find(({ kind }) => kind === 'invisible');
  const [first] = instances;
  const hidden = first && differenceOf(first);
  if (first === undefined || hidden === undefined || !instances.every(differenceOf))
    return undefined;
  const site = first.originCluster;
  // Only a warning offers a rule.
  const verb = hidden.isHiddenAtOrigin ? 'show-rules' : 'add-rule';
  return answer('invisible', { service, site, reason: hidden.reason }, verb, site);
}
