// The confirmation read: asks for each missing instance, past the response cache. Unless a delta has shown that it was
// deregistered, every server that answers is asked.

import type { Clock } from '../../../support/clock.ts';
import type { Cached, Entry, Source } from '../../assemble.ts';
import { eachLimited } from '../../each-limited.ts';
import { askAllBackends } from '../../http/load-balancer.ts';
import type { RegistryError, Result } from '../../result.ts';
import { isAboutId, isUnreachableId, type EurekaApi } from './api.ts';
import type { EurekaInstance } from './wire.ts';

const concurrency = 6;
/** After this many searches behind a load balancer have failed in a row, all servers have had the same loss. */
const maxFailedSearches = 20;
/** If a delta can still prove a removal, a silent server delays the next poll only this long. */
const peerWaitMs = 1_000;

/** Its `data` is the name of its application. */
type Missing = Cached<string>;

export interface LookUpOptions {
  readonly api: Pick<EurekaApi, 'instance' | 'application' | 'others'>;
  readonly clock: Clock;
  /** Whether a delta may still show that this instance has deregistered. */
  awaitsDelta(key: string): boolean;
  /** Whether the address in use may be that of several servers. */
  isLoadBalanced(): boolean;
  /** One server behind the address has this instance, and another lacks it. */
  contradicted(key: string): void;
  entryOf(instance: EurekaInstance): Entry<string>;
}

export function createLookUp(options: LookUpOptions): NonNullable<Source<string>['lookUp']> {
  const { api, clock } = options;

  const find = async (
    { data: app, instanceId: id }: Missing,
    how: Parameters<EurekaApi['instance']>[2] = {},
  ): Promise<Result<EurekaInstance | undefined>> => {
    const single = isUnreachableId(id) ? undefined : await api.instance(app, id, how);
    const isUseless = single === undefined || (!single.ok && isAboutId(single.error, id));
    const answer = isUseless ? await api.application(app, how) : single;
    if (!answer.ok) return answer;
    const found = [answer.value ?? []].flat().find((each) => each.id === id);
    // If another tool has overwritten a native, the native is gone.
    return {
      ok: true,
      value: found && (options.entryOf(found).tool === undefined ? found : undefined),
    };
  };

  const isElsewhere = async (missing: Missing): Promise<boolean> => {
    for (const address of api.others()) {
      const found = await find(missing, { address });
      if (found.ok && found.value !== undefined) return true;
    }
    return false;
  };

  /** Returns those that all other servers lack too. The others stay undecided, because replication takes time. */
  const absentEverywhere = async (all: readonly Missing[]): Promise<readonly Missing[]> => {
    const absent: Missing[] = [];
    const limit = new AbortController();
    const { signal } = limit;
    const timer = clock.after(peerWaitMs, () => limit.abort());
    await eachLimited(all, concurrency, async (missing) => {
      if (signal.aborted) return;
      const answers = await Promise.all(
        api.others().map((address) => find(missing, { address, signal }).catch(() => undefined)),
      );
      if (answers.every((found) => found?.ok === true && found.value === undefined))
        absent.push(missing);
    });
    timer.cancel();
    return absent;
  };

  return async (all, output) => {
    const absent: Missing[] = [];
    const elsewhere: Missing[] = [];
    const late: Missing[] = [];
    const entries: Entry<string>[] = [];
    let error: RegistryError | undefined;
    let failedSearches = 0;

    /** A server that has restarted may lack applications until their next renewal. A copy is simply written again. */
    const search = async (missing: Missing): Promise<Result<EurekaInstance | undefined>> => {
      const here = await find(missing);
      if (!here.ok || here.value !== undefined) return here;
      const isDoubtful = missing.origin === undefined && !missing.deregistered;
      if (!isDoubtful || !options.isLoadBalanced() || failedSearches >= maxFailedSearches)
        return here;
      const answers = await askAllBackends(
        () => find(missing),
        (found) => found.some(Boolean),
      );
      if (!answers.ok) return answers;
      const instance = answers.value.find(Boolean);
      if (instance !== undefined) options.contradicted(missing.key);
      failedSearches = instance === undefined ? failedSearches + 1 : 0;
      return { ok: true, value: instance };
    };

    const unproven = new Set(all.filter(({ key }) => options.awaitsDelta(key)));
    const asked = [
      ...all.filter((missing) => !unproven.has(missing)),
      ...(await absentEverywhere([...unproven])),
    ];
    await eachLimited(asked, concurrency, async (missing) => {
      const here = await search(missing);
      if (!here.ok) error = here.error;
      else if (here.value !== undefined) {
        entries.push(options.entryOf(here.value));
        late.push(missing);
      } else if (missing.deregistered || unproven.has(missing)) absent.push(missing);
      else if (await isElsewhere(missing)) elsewhere.push(missing);
      else absent.push(missing);
    });
    output.emit({ entries, unlisted: true });
    return { absent, elsewhere, late, error };
  };
}
