// The confirmation read: looks for instances that are no longer listed, at every server that answers.

import type { Cached, Lookup, PageOutput } from '../../assemble.ts';
import { askAllBackends } from '../../http/load-balancer.ts';
import type { Result } from '../../result.ts';
import type { NacosApi } from './api.ts';
import { keyOf } from './codec.ts';
import { entriesOf, withoutShadowed, type Listing } from './entries.ts';
import type { NacosAddress } from './options.ts';
import type { UncopiedSettings } from './uncopied-settings.ts';
import { locationKey, locationOf, type NacosInstance } from './wire.ts';
import type { WriteHistory } from './write-history.ts';

export interface LookupServers {
  readonly api: Pick<NacosApi, 'services'>;
  readonly history: Pick<WriteHistory, 'isRemoved'>;
  readonly uncopied: Pick<UncopiedSettings, 'of'>;
  /** The servers that are not in use. */
  readonly others: readonly NacosAddress[];
  /** Whether several servers may answer at the address in use. */
  readonly isBalanced: boolean;
}

/** By `keyOf`. */
type ByKey = ReadonlyMap<string, NacosInstance>;

export async function lookUp(
  servers: LookupServers,
  missing: readonly Cached<Listing>[],
  output: PageOutput<Listing>,
): Promise<Lookup<Listing>> {
  // We know why our own removals are missing. The writer removes them again at a server that has missed one.
  const { absent = [], sought = [] } = Object.groupBy(
    missing,
    ({ origin, group, data, instanceId }) =>
      origin !== undefined && servers.history.isRemoved(locationOf(group), data, instanceId)
        ? 'absent'
        : 'sought',
  );
  if (sought.length === 0) return { absent };
  const lists = await search(servers, sought);
  if (!lists.ok) return { absent, error: lists.error };
  const elsewhere: Cached<Listing>[] = [];
  const present: NacosInstance[] = [];
  for (const member of sought) {
    const found = lists.value.here.find((list) => list.has(member.key))?.get(member.key);
    if (found !== undefined) present.push(found);
    else if (lists.value.others.some((list) => list.has(member.key))) elsewhere.push(member);
    else absent.push(member);
  }
  for (const [group, instances] of Map.groupBy(present, locationKey)) {
    output.emit({
      group,
      entries: entriesOf(instances, servers.uncopied.of(group)),
      unlisted: true,
    });
  }
  return { absent, elsewhere };
}

/** Returns lists of the members' services from the address in use, and from the other servers if that lacks a member. */
async function search(
  { api, others, isBalanced }: LookupServers,
  members: readonly Cached<Listing>[],
): Promise<Result<{ readonly here: readonly ByKey[]; readonly others: readonly ByKey[] }>> {
  const list = async (
    of: readonly Cached<Listing>[],
    options?: { readonly address: NacosAddress },
  ): Promise<Result<ByKey>> => {
    const groups = new Set(of.map(({ group }) => group));
    const listed = await api.services(Array.from(groups, locationOf), options);
    if (!listed.ok) return listed;
    const own = [...Map.groupBy(listed.value, locationKey).values()].flatMap(withoutShadowed);
    return { ok: true, value: new Map(own.map((each) => [keyOf(each), each])) };
  };
  const first = await list(members);
  if (!first.ok) return first;
  const unseen = members.filter(({ key }) => !first.value.has(key));
  const otherLists: ByKey[] = [];
  for (const address of unseen.length === 0 ? [] : others) {
    const other = await list(unseen, { address });
    if (other.ok) otherLists.push(other.value);
  }
  // Every server learns of a copy, so only applications can hide behind a load balancer.
  const sought = isBalanced ? unseen.filter(({ origin }) => origin === undefined) : [];
  const repeated = await askAllBackends(
    () => list(sought),
    (lists) => sought.every(({ key }) => lists.some((each) => each.has(key))),
  );
  if (!repeated.ok) return repeated;
  return { ok: true, value: { here: [first.value, ...repeated.value], others: otherLists } };
}
