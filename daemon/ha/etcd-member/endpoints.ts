// One client for several endpoints of an etcd. A failed call makes the next call use the next
// endpoint. The client repeats nothing itself; that is up to the caller.

import { createEtcdClient, type EtcdAccess, type EtcdClient } from '../../support/etcd/client.ts';

export interface EtcdEndpoints extends EtcdClient {
  /** Returns the endpoints that do not answer, unless all of etcd's `members` answer at the others. */
  silentEndpoints(members: number): Promise<readonly string[]>;
}

/** Returns the client. It connects at the first call. */
export function createEtcdEndpoints(access: EtcdAccess): EtcdEndpoints {
  const { endpoints } = access;
  const clients = endpoints.map((one) => createEtcdClient({ ...access, endpoints: [one] }));
  return {
    ...rotating(clients),
    async silentEndpoints(members) {
      if (clients.length < 2) return [];
      const answers = await Promise.all(clients.map((one) => one.status().catch(() => undefined)));
      const answering = new Set(answers.flatMap((answer) => answer?.memberId ?? []));
      return answering.size < members ? endpoints.filter((_, at) => answers[at] === undefined) : [];
    },
  };
}

function rotating(clients: readonly EtcdClient[]): EtcdClient {
  let current = 0;
  const at = (): EtcdClient => {
    const client = clients[current % clients.length];
    if (client === undefined) throw new Error('an etcd without endpoints');
    return client;
  };
  const use = async <T>(call: (client: EtcdClient) => Promise<T>): Promise<T> => {
    const used = current;
    try {
      return await call(at());
    } catch (error) {
      // Calls that fail together switch only once.
      if (current === used) current += 1;
      throw error;
    }
  };
  return {
    get: (key) => use((client) => client.get(key)),
    read: (...all) => use((client) => client.read(...all)),
    commit: (guards, writes) => use((client) => client.commit(guards, writes)),
    watch: (prefix, fromRevision, listener) => at().watch(prefix, fromRevision, listener),
    grant: (ttlSeconds) => use((client) => client.grant(ttlSeconds)),
    keepAlive: (lease) => use((client) => client.keepAlive(lease)),
    unheardMs: (lease) => use((client) => client.unheardMs(lease)),
    revoke: (lease) => use((client) => client.revoke(lease)),
    members: () => use((client) => client.members()),
    addMember: (peerUrl) => use((client) => client.addMember(peerUrl)),
    updateMember: (id, peerUrl) => use((client) => client.updateMember(id, peerUrl)),
    removeMember: (id) => use((client) => client.removeMember(id)),
    status: () => use((client) => client.status()),
    moveLeader: (toId) => use((client) => client.moveLeader(toId)),
    defragment: () => use((client) => client.defragment()),
    isFull: () => use((client) => client.isFull()),
    endFull: () => use((client) => client.endFull()),
    close() {
      for (const client of clients) client.close();
    },
  };
}
