// Admits a replica to a running etcd cluster: a third one, or one that lost its data directory.
// Several replicas may handle the same request at once, so each step is safe to repeat.

import { ownPrefix } from '../../store/etcd/mapping.ts';
import type { Logger } from '../../support/logger.ts';
import type { EtcdClient, EtcdMemberEntry } from '../../support/etcd/client.ts';
import { isTlsMember, withScheme } from './peers.ts';
import type { BootstrapPlan } from './bootstrap-paxos.ts';

export interface Joiner {
  readonly name: string;
  readonly peerUrl: string;
  /** Identifies its data directory. A new value means that the old data is lost. */
  readonly incarnation: string;
}

export type Admission =
  | { readonly type: 'admitted'; readonly initialCluster: BootstrapPlan }
  | { readonly type: 'refused'; readonly members: string };

/** The member that an incarnation was admitted as. Stored before the joiner gets the answer, so before it starts. */
interface AdmissionRecord {
  readonly incarnation: string;
  readonly memberId: string;
}

export const maxMembers = 3;
const recordPrefix = `${ownPrefix}members/`;

/** Decides what to do with a joiner. */
function decideAdmission(
  members: readonly EtcdMemberEntry[],
  joiner: Joiner,
  record: AdmissionRecord | undefined,
):
  | { readonly type: 'add' }
  /** It was admitted before, as this member. */
  | { readonly type: 'known'; readonly id: string }
  /** It lost its data, so its old member is removed first. */
  | { readonly type: 'replace'; readonly id: string }
  | { readonly type: 'refuse' } {
  const same = members.find(
    ({ name, peerUrls }) => name === joiner.name || peerUrls.includes(joiner.peerUrl),
  );
  if (same === undefined) return { type: members.length < maxMembers ? 'add' : 'refuse' };
  if (same.name !== joiner.name && same.name !== '') return { type: 'refuse' };
  const isItself =
    record?.memberId === same.id
      ? record.incarnation === joiner.incarnation
      : // Another replica added it a moment ago. It has no name before it starts.
        same.name === '';
  return isItself && same.peerUrls.includes(joiner.peerUrl)
    ? { type: 'known', id: same.id }
    : { type: 'replace', id: same.id };
}

/** Admits the joiner or refuses it. Rejects if etcd does not answer. */
export async function admit(
  etcd: Pick<EtcdClient, 'members' | 'addMember' | 'removeMember' | 'get' | 'commit'>,
  requested: Joiner,
  logger: Logger,
): Promise<Admission> {
  const key = recordPrefix + requested.name;
  // The order matters: the entry of a running member was stored before the member started.
  let members = await etcd.members();
  const { entry } = await etcd.get(key);
  // Once a member uses TLS, no new one is dialled in plain text.
  const joiner = members.some(isTlsMember)
    ? { ...requested, peerUrl: withScheme(requested.peerUrl, true) }
    : requested;
  const decision = decideAdmission(members, joiner, readRecord(entry?.value));
  if (decision.type === 'refuse') {
    return { type: 'refused', members: members.map(({ name }) => name).join(', ') };
  }
  if (decision.type === 'replace') {
    logger.warn(
      { ...joiner },
      `${joiner.name} comes without its data: its etcd member is replaced`,
    );
    await etcd.removeMember(decision.id);
  }
  if (decision.type !== 'known') members = await etcd.addMember(joiner.peerUrl);
  const own = members.find(({ peerUrls }) => peerUrls.includes(joiner.peerUrl));
  if (own === undefined) throw new Error(`etcd has no member at ${joiner.peerUrl}`);
  const record: AdmissionRecord = { incarnation: joiner.incarnation, memberId: own.id };
  await etcd.commit([], [{ type: 'put', key, value: JSON.stringify(record) }]);
  return {
    type: 'admitted',
    initialCluster: members.map(({ id, name, peerUrls }) => ({
      // etcd compares only the addresses, and a member that never started has no name.
      name: id === own.id ? joiner.name : name === '' ? id : name,
      peerUrl: peerUrls[0] ?? '',
    })),
  };
}

/** Forgets which member a replica was admitted as, after that member is removed. */
export async function forgetAdmission(
  etcd: Pick<EtcdClient, 'commit'>,
  name: string,
): Promise<void> {
  await etcd.commit([], [{ type: 'delete', key: recordPrefix + name }]);
}

function readRecord(value: Uint8Array | undefined): AdmissionRecord | undefined {
  return value === undefined
    ? undefined
    : (JSON.parse(Buffer.from(value).toString()) as AdmissionRecord);
}
