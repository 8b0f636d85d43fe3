// Gives a service that holds only copies the other type (persistence.ts). Nacos keeps the type until the service is
// deleted, and only deletes an empty one. Consumers are told of changes after half a second, which is usually enough.

import { sleep, type Clock } from '../../../support/clock.ts';
import type { BuiltInEnvironment } from '../../plugin/definition.ts';
import type { NacosApi } from './api.ts';
import { isCopy } from './codec.ts';
import type { Registrar } from './registrar.ts';
import { locationKey, type ServiceLocation } from './wire.ts';

/** A server notices a moment later that the service is empty. */
const deleteRetryMs = 50;
const deleteAttempts = 20;
/** Consumers may miss the copies during each attempt. */
const retryMs = 3_600_000;

export interface ConverterOptions {
  readonly api: Pick<NacosApi, 'deleteService'>;
  readonly registrar: Pick<Registrar, 'list' | 'reregister'>;
  readonly background: BuiltInEnvironment['background'];
  readonly clock: Clock;
}

export class Converter {
  readonly #options: ConverterOptions;
  readonly #failed = new Map<string, { location: ServiceLocation; untilMs: number }>();

  constructor(options: ConverterOptions) {
    this.#options = options;
  }

  /** The services whose last conversion has failed. */
  get unconverted(): readonly ServiceLocation[] {
    const nowMs = this.#options.clock.monotonicMs();
    for (const [key, { untilMs }] of this.#failed) if (untilMs <= nowMs) this.#failed.delete(key);
    return Array.from(this.#failed.values(), ({ location }) => location);
  }

  /** Does nothing if the service has an application, or if this process may not write. */
  async convert(
    location: ServiceLocation,
    ephemeral: boolean,
    renewal: AbortSignal,
  ): Promise<void> {
    const { registrar, background, clock } = this.#options;
    const key = locationKey(location);
    if ((this.#failed.get(key)?.untilMs ?? 0) > clock.monotonicMs()) return;
    const listed = await registrar.list(location, renewal);
    const copies = listed.ok ? listed.value : [];
    if (copies.length === 0) return;
    if (!copies.every((each) => isCopy(each) && each.ephemeral !== ephemeral)) return;
    await background.run(async ({ signal }) => {
      const isDone = await registrar.reregister(
        copies,
        () => this.#delete(location, signal),
        signal,
      );
      if (!isDone) this.#failed.set(key, { location, untilMs: clock.monotonicMs() + retryMs });
    }, renewal);
  }

  async #delete(location: ServiceLocation, signal: AbortSignal): Promise<boolean> {
    const { api, clock } = this.#options;
    for (let attempt = 1; ; attempt += 1) {
      const deleted = await api.deleteService(location, signal);
      if (deleted.ok) return true;
      const { error } = deleted;
      const isNotEmptyYet = error.kind === 'refused' && error.message.includes('not empty');
      if (!isNotEmptyYet || attempt === deleteAttempts) return false;
      await sleep(clock, deleteRetryMs, signal);
    }
  }
}
