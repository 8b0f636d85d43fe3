// The answer if what consumers find here is the copy of another sync tool.

import type { ToolCopy } from '../../registry/other-writers.ts';
import type { InstanceRow } from '../../sync/types.ts';
import { answer, type Answer } from './answer.ts';
import type { WhyFacts } from './facts.ts';
import { isAt, isNamed } from './question.ts';

export function copiedByTool(facts: WhyFacts): Answer | undefined {
  const { question, instances, registry, toolCopies = [] } = facts;
  const { name, address } = question;
  const isThere = (each: ToolCopy | InstanceRow): boolean =>
    address === undefined || isAt(each, address);
  const isAsked = ({ key, instance }: ToolCopy): boolean =>
    name === ''
      ? address !== undefined
      : isNamed(name, key, registry.ignoresCase) || instance.instanceId === name;
  const copies = toolCopies.filter((each) => isAsked(each) && isThere(each));
  const rows = instances.filter(isThere);
  const up = copies.filter(({ instance }) => instance.status === 'UP');
  const first = up[0] ?? copies[0];
  const isServed = rows.some(
    ({ state, instance }) =>
      (state === 'native' || state === 'in-sync') && instance.status === 'UP',
  );
  if (first === undefined || isServed) return undefined;
  const { tool, key } = first;
  const waiting = rows.filter(({ stateReason }) => stateReason?.key === 'reason.endpoint-of-tool');
  const values = { service: key.name, tool };
  if (up.length === 0) {
    return rows.length > waiting.length
      ? undefined
      : answer('other-tool-down', values, 'show-site');
  }
  const site = waiting[0]?.originCluster;
  const origin = { known: site === undefined ? 'no' : 'yes', site: site ?? '' };
  return answer('other-tool', { ...values, ...origin, count: up.length }, 'show-site');
}
