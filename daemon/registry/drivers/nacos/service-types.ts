// Adds to the lists of 1.x and 2.x what they do not say: whether an instance is ephemeral. An instance that does not state
// its own type has that of its service, which changes only while it is empty. So each service costs one request.

import { untilError } from '../../each-limited.ts';
import type { RegistryError, Result } from '../../result.ts';
import { locationKey, locationOf, type NacosInstance, type ServiceLocation } from './wire.ts';

const concurrency = 4;
/** The account may not ask, or the server or a proxy lacks the call. */
const lastingStatuses = new Set([401, 403, 404, 405]);

export class ServiceTypes {
  /** By `locationKey`. */
  readonly #isEphemeral = new Map<string, boolean>();

  /** Returns the instances with their types. A service whose type the server does not tell counts as ephemeral. */
  async addTo(
    listed: readonly NacosInstance[],
    askIsEphemeral: (instance: NacosInstance) => Promise<Result<boolean>>,
  ): Promise<Result<readonly NacosInstance[]>> {
    const untyped = listed.filter(({ hasOwnType }) => hasOwnType !== true);
    const samples = new Map(untyped.map((each) => [locationKey(each), each]));
    // Another read may forget a type meanwhile.
    const types = new Map(Array.from(samples.keys(), (key) => [key, this.#isEphemeral.get(key)]));
    const unknown = [...samples].filter(([key]) => types.get(key) === undefined);
    const error = await untilError(unknown, concurrency, async ([key, sample]) => {
      const answer = await askIsEphemeral(sample);
      if (!answer.ok && !isLasting(answer.error)) {
        // A server also refuses if the service has just been deleted. The next read asks again.
        return answer.error.kind === 'failed' ? answer.error : undefined;
      }
      const isEphemeral = !answer.ok || answer.value;
      types.set(key, isEphemeral);
      this.#isEphemeral.set(key, isEphemeral);
      return undefined;
    });
    if (error !== undefined) return { ok: false, error };
    const value = listed.map((each) =>
      each.hasOwnType !== true && types.get(locationKey(each)) === false
        ? { ...each, ephemeral: false }
        : each,
    );
    return { ok: true, value };
  }

  forget(location: ServiceLocation): void {
    this.#isEphemeral.delete(locationKey(location));
  }

  /** Forgets the services that a read has found empty. `scope` is what it has read: a project, or some services. */
  forgetEmpty(scope: string | readonly ServiceLocation[], listed: readonly NacosInstance[]): void {
    if (this.#isEphemeral.size === 0) return;
    const used = new Set(listed.map(locationKey));
    const read =
      typeof scope === 'string'
        ? [...this.#isEphemeral.keys()].filter((key) => locationOf(key).project === scope)
        : scope.map(locationKey);
    for (const key of read) if (!used.has(key)) this.#isEphemeral.delete(key);
  }
}

function isLasting(error: RegistryError): boolean {
  return error.kind === 'refused'
    ? lastingStatuses.has(error.status)
    : error.failure.code === 'bad-answer';
}
