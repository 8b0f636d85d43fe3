// Gives a service that holds only copies the other type (persistence.ts). Nacos keeps the type until the service is
// deleted, and only deletes an empty one. Consumers are told of changes after half a second, which is usually enough.

import { sleep, type Clock } from '../../../support/clock.ts';
import type { BuiltInEnvironment } from '../../plugin/definition.ts';
import type { NacosApi } from './api.ts';
import { isCopy } from './codec.ts';
import type { Unconverted } from './persistence.ts';
import type { Registrar } from './registrar.ts';
import { locationKey, type ServiceLocation } from './wire.ts';

/** A server notices a moment later that the service is empty. */
const deleteRetryMs = 50;
const deleteAttempts = 20;
/** Consumers may miss the copies during each attempt. */
const retryMs = 3_600_000;
/** A service with settings is checked at every renewal, and forgotten if none comes for this long. */
const rememberMs = 600_000;

export interface ConverterOptions {
  readonly api: Pick<NacosApi, 'settingsOf' | 'deleteService' | 'generation'>;
  readonly registrar: Pick<Registrar, 'list' | 'reregister'>;
  readonly background: BuiltInEnvironment['background'];
  readonly clock: Clock;
}

export class Converter {
  readonly #options: ConverterOptions;
  readonly #unconverted = new Map<string, Unconverted & { readonly untilMs: number }>();

  constructor(options: ConverterOptions) {
    this.#options = options;
  }

  get unconverted(): readonly Unconverted[] {
    const nowMs = this.#options.clock.monotonicMs();
    for (const [key, { untilMs }] of this.#unconverted) {
      if (untilMs <= nowMs) this.#unconverted.delete(key);
    }
    return [...this.#unconverted.values()];
  }

  /** Never deletes a service with an application or an operator's settings. Does nothing if this process may not write. */
  async convert(
    location: ServiceLocation,
    ephemeral: boolean,
    renewal: AbortSignal,
  ): Promise<void> {
    const { api, registrar, background, clock } = this.#options;
    if (api.generation().mixesTypes) return this.#convertCopies(location, ephemeral, renewal);
    const key = locationKey(location);
    const last = this.#unconverted.get(key);
    if (last?.cause === 'refused' && last.untilMs > clock.monotonicMs()) return;
    const giveUp = (cause: Unconverted['cause']): void => {
      const untilMs = clock.monotonicMs() + (cause === 'refused' ? retryMs : rememberMs);
      this.#unconverted.set(key, { location, cause, untilMs });
    };

    const configured = await api.settingsOf(location, { signal: renewal });
    if (!configured.ok) {
      if (configured.error.kind === 'refused') giveUp('refused');
      return;
    }
    if (Object.values(configured.value).includes(true)) {
      giveUp('configured');
      return;
    }
    this.#unconverted.delete(key);
    const listed = await registrar.list(location, renewal);
    const copies = listed.ok ? listed.value : [];
    if (copies.length === 0) return;
    if (!copies.every((each) => isCopy(each) && each.ephemeral !== ephemeral)) return;
    await background.run(async ({ signal }) => {
      const deleteService = () => this.#delete(location, signal);
      if (!(await registrar.reregister(copies, deleteService, signal))) giveUp('refused');
    }, renewal);
  }

  /** For a server whose services have no type. The service stays, because 1.x would delete its applications with it. */
  async #convertCopies(
    location: ServiceLocation,
    ephemeral: boolean,
    renewal: AbortSignal,
  ): Promise<void> {
    const { registrar, background } = this.#options;
    const listed = await registrar.list(location, renewal);
    if (!listed.ok) return;
    const copies = listed.value.filter((each) => isCopy(each) && each.ephemeral !== ephemeral);
    await background.run(async ({ signal }) => {
      // One at a time, so that consumers keep the others.
      for (const copy of copies)
        await registrar.reregister([copy], () => Promise.resolve(true), signal);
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
