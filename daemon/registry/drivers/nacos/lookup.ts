// The confirmation read: looks for instances that are no longer listed, at every server that answers.

import type { Cached, Lookup, PageOutput } from '../../assemble.ts';
import { eachLimited } from '../../each-limited.ts';
import { askAllBackends } from '../../http/load-balancer.ts';
import type { RegistryError, Result } from '../../result.ts';
import type { NacosApi } from './api.ts';
import { idOf } from './codec.ts';
import { entriesOf, withoutShadowed, type Listing } from './entries.ts';
import type { NacosAddress } from './options.ts';
import { locationOf, type NacosInstance, type ServiceLocation } from './wire.ts';

/** Services that are looked up in parallel. */
const concurrency = 6;

export interface LookupServers {
  readonly api: Pick<NacosApi, 'service'>;
  /** The servers that are not in use. */
  readonly others: readonly NacosAddress[];
  /** Whether several servers may answer at the address in use. */
  readonly isBalanced: boolean;
}

type ById = ReadonlyMap<string, NacosInstance>;

export async function lookUp(
  servers: LookupServers,
  missing: readonly Cached<Listing>[],
  output: PageOutput<Listing>,
): Promise<Lookup<Listing>> {
  const absent: Cached<Listing>[] = [];
  const elsewhere: Cached<Listing>[] = [];
  let error: RegistryError | undefined;
  const groups = Map.groupBy(missing, ({ group }) => group);
  await eachLimited([...groups], concurrency, async ([group, members]) => {
    const lists = await search(servers, locationOf(group), members);
    if (!lists.ok) {
      error = lists.error;
      return;
    }
    const present: NacosInstance[] = [];
    for (const member of members) {
      const { instanceId } = member;
      const found = lists.value.here.find((list) => list.has(instanceId))?.get(instanceId);
      if (found !== undefined) present.push(found);
      else if (lists.value.others.some((list) => list.has(instanceId))) elsewhere.push(member);
      else absent.push(member);
    }
    if (present.length > 0) output.emit({ group, entries: entriesOf(present), unlisted: true });
  });
  return { absent, elsewhere, error };
}

/** Returns lists of one service from the address in use, and from the other servers if that lacks a member. */
async function search(
  { api, others, isBalanced }: LookupServers,
  location: ServiceLocation,
  members: readonly Cached<Listing>[],
): Promise<Result<{ readonly here: readonly ById[]; readonly others: readonly ById[] }>> {
  const list = async (options?: { readonly address: NacosAddress }): Promise<Result<ById>> => {
    const listed = await api.service(location, options);
    if (!listed.ok) return listed;
    const own = withoutShadowed(listed.value).map((each) => [idOf(each), each] as const);
    return { ok: true, value: new Map(own) };
  };
  const first = await list();
  if (!first.ok) return first;
  const unseen = members.filter(({ instanceId }) => !first.value.has(instanceId));
  const otherLists: ById[] = [];
  for (const address of unseen.length === 0 ? [] : others) {
    const other = await list({ address });
    if (other.ok) otherLists.push(other.value);
  }
  // Every server learns of a copy, so only applications can hide behind a load balancer.
  const sought = isBalanced ? unseen.filter(({ origin }) => origin === undefined) : [];
  const repeated = await askAllBackends(
    () => list(),
    (lists) => sought.every(({ instanceId }) => lists.some((each) => each.has(instanceId))),
  );
  if (!repeated.ok) return repeated;
  return { ok: true, value: { here: [first.value, ...repeated.value], others: otherLists } };
}
