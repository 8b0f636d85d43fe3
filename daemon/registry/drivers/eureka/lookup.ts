// Looks up each missing instance at every server that answers, without any cache.
// registry/informer/view-removals.ts decides whether it is gone.

import { askAllBehind } from '../../http/load-balancer.ts';
import { eachLimited } from '../../each-limited.ts';
import { isOfNacosSync } from '../../codec/nacos-sync.ts';
import type { Look } from '../../informer/view-removals.ts';
import type { Result, RegistryError } from '../../result.ts';
import { isAboutId, isUnreachableId, type EurekaApi } from './api.ts';
import type { Entry } from './mirror.ts';
import type { EurekaAddress } from './options.ts';
import type { EurekaInstance } from './wire.ts';

/** Instances to look up at the same time. */
const parallel = 6;
/** After this many searches behind a common address have failed in a row, all servers have had the same loss. */
const mostInVain = 20;

export interface SecondLookParts {
  readonly api: EurekaApi;
  /** Returns the servers that are not in use. */
  others(): readonly EurekaAddress[];
  /** Whether the address in use may be that of several servers. */
  isCommonAddress(): boolean;
  /** Called with the instances that exist, although no list contains them. */
  found(instances: readonly EurekaInstance[]): void;
}

export function createSecondLook(parts: SecondLookParts): Look<Entry> {
  const { api } = parts;
  const find = async (
    { app, instanceId: id }: Entry,
    how: { readonly address?: EurekaAddress } = {},
  ): Promise<Result<EurekaInstance | undefined>> => {
    const single = isUnreachableId(id) ? undefined : await api.instance(app, id, how);
    const isUseless = single === undefined || (!single.ok && isAboutId(single.error, id));
    const answer = isUseless ? await api.application(app, how) : single;
    if (!answer.ok) return answer;
    // If nacos-sync has overwritten a native, the native is gone.
    const own = [answer.value ?? []].flat().find((each) => each.id === id);
    const isReplaced = own !== undefined && isOfNacosSync(own.metadata);
    return { ok: true, value: isReplaced ? undefined : own };
  };

  return async (entries) => {
    const absent: Entry[] = [];
    const elsewhere: Entry[] = [];
    const late: Entry[] = [];
    const present: EurekaInstance[] = [];
    let trouble: RegistryError | undefined;
    let inVain = 0;
    /** A server that has restarted may lack applications until their next renewal. A copy is simply written again. */
    const search = async (entry: Entry): Promise<Result<EurekaInstance | undefined>> => {
      const here = await find(entry);
      if (!here.ok || here.value !== undefined) return here;
      const isDoubtful = entry.from === undefined && entry.deregistered !== true;
      if (!isDoubtful || !parts.isCommonAddress() || inVain >= mostInVain) return here;
      const answers = await askAllBehind(
        () => find(entry),
        (all) => all.some(Boolean),
      );
      if (!answers.ok) return answers;
      const instance = answers.value.find(Boolean);
      inVain = instance === undefined ? inVain + 1 : 0;
      return { ok: true, value: instance };
    };
    await eachLimited(entries, parallel, async (entry) => {
      const here = await search(entry);
      if (!here.ok) {
        trouble = here.error;
        return;
      }
      if (here.value !== undefined) {
        present.push(here.value);
        late.push(entry);
        return;
      }
      for (const address of parts.others()) {
        const there = await find(entry, { address });
        if (there.ok && there.value !== undefined) {
          elsewhere.push(entry);
          return;
        }
      }
      absent.push(entry);
    });
    parts.found(present);
    return { absent, elsewhere, late, trouble };
  };
}
