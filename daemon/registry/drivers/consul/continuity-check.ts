// Checks whether a Consul has kept its data after an interruption. Consul's servers are entries in
// its own catalog. If one of them has the same registration as before, and the index did not go
// back, the data is the same (consul.md, "Reads").

import type { ServerHistory } from '../../assemble.ts';
import type { Agent, ConsulInstance } from './wire.ts';

const rememberedLeaders = 5;

export class ContinuityCheck {
  #index = 0;
  #leaders: readonly string[] = [];
  #servers: ReadonlySet<string> = new Set();

  /** Records an index of the catalog. A restored snapshot may be newer than the last comparison. */
  saw(index: number): void {
    this.#index = Math.max(this.#index, index);
  }

  /** Records the leader. `returned`: an earlier one leads again, which happens all the time between two Consuls. */
  sawLeader(leader: string): 'same' | 'new' | 'returned' {
    const [last = leader, ...earlier] = this.#leaders;
    this.#leaders = [...new Set([leader, last, ...earlier])].slice(0, rememberedLeaders);
    if (leader === last) return 'same';
    return earlier.includes(leader) ? 'returned' : 'new';
  }

  /** Whether these servers have none in common with those of the last comparison. */
  isOtherConsul(instances: readonly ConsulInstance[]): boolean {
    return areDisjoint(this.#servers, serversIn(instances));
  }

  /** A restart begins a new term. A restore needs none, but becomes the last snapshot, after all earlier indexes. */
  history(raft: Agent['raft']): ServerHistory | undefined {
    if (raft === undefined || this.#servers.size === 0 || this.#index === Infinity)
      return undefined;
    return {
      run: [raft.term, ...[...this.#servers].sort()].join(),
      position: Math.max(this.#index, raft.snapshotIndex),
      unbrokenSince: raft.snapshotIndex,
      lossless: true,
    };
  }

  /** Records that a snapshot was restored, which the index hides again after the next write. */
  restored(): void {
    this.#index = Infinity;
  }

  /**
   * Returns true if the data is the same as in the previous call. `index` is that of the catalog,
   * `instances` are Consul's servers.
   */
  compare(index: number, instances: readonly ConsulInstance[]): boolean {
    const servers = serversIn(instances);
    const isSame = index >= this.#index && [...servers].some((each) => this.#servers.has(each));
    this.#index = index;
    this.#servers = servers;
    return isSame;
  }
}

/** Whether these lists of Consul's servers are from more than one Consul. */
export function areOfSeveral([
  first = [],
  ...others
]: readonly (readonly ConsulInstance[])[]): boolean {
  return others.some((other) => areDisjoint(serversIn(first), serversIn(other)));
}

function serversIn(instances: readonly ConsulInstance[]): ReadonlySet<string> {
  return new Set(instances.flatMap(({ registered }) => registered ?? []));
}

function areDisjoint(one: ReadonlySet<string>, other: ReadonlySet<string>): boolean {
  return one.size > 0 && other.size > 0 && [...one].every((each) => !other.has(each));
}
