// Finds the calls that the servers understand, even if their version changes while the syncer runs.

import { createSharedRead } from '../../../support/single-flight.ts';
import { objectOf } from '../../http/json.ts';
import type { RegistryError, Result } from '../../result.ts';
import { oldReads, oldWrites } from './old-versions.ts';
import {
  read,
  readsV2,
  readsV3,
  type ApiRequest,
  type ReadDialect,
  type ServerState,
} from './read-dialects.ts';
import { writesV1, writesV3, type WriteDialect } from './write-dialects.ts';

/** What the version of a server means for copies. No missing call reveals this. */
export interface Generation {
  /** Before 2.2 (old-versions.ts). */
  readonly isOld: boolean;
  /** Before 2.0.4, a service accepts ephemeral and persistent instances together. */
  readonly mixesTypes: boolean;
}

export const currentGeneration: Generation = { isOld: false, mixesTypes: false };

/** Releases after 3.2.1 forward the writes of `/v3` to the responsible server. */
const forwardsV3 = /^(3\.2\.([2-9]|\d\d)|3\.([3-9]|\d\d)|[4-9]\.|\d\d)/;

type Send = <T>(request: ApiRequest<T>) => Promise<Result<T>>;
type DialectCall<Dialect, T> = (dialect: Dialect) => Promise<Result<T>>;

export class Dialects {
  readonly #send: Send;
  #generation: Generation | undefined;
  /** As the server in use last reported it. */
  #version = '';
  readonly #reads = createNegotiator(() => [readsV3, this.generation.isOld ? oldReads : readsV2]);
  readonly #writes = createNegotiator(() => [
    this.generation.isOld ? oldWrites : writesV1,
    forwardsV3.test(this.#version) ? { ...writesV3, forwarded: true } : writesV3,
  ]);
  /** Asks the server about itself, which also renews `generation`. */
  readonly state = createSharedRead(() => this.#askState());

  constructor(send: Send) {
    this.#send = send;
  }

  /** Known after the first successful call. */
  get generation(): Generation {
    return this.#generation ?? currentGeneration;
  }

  /** The reads that earlier calls have found. */
  get reads(): ReadDialect {
    return this.#reads.current;
  }

  async read<T>(call: DialectCall<ReadDialect, T>): Promise<Result<T>> {
    const answer = await this.#reads.run(call);
    if (!answer.ok) return { ok: false, error: await this.#explained(answer.error) };
    if (this.reads === readsV3) this.#generation = currentGeneration;
    return this.#withGeneration(() => Promise.resolve(answer));
  }

  write<T>(call: DialectCall<WriteDialect, T>): Promise<Result<T>> {
    return this.#withGeneration(() => this.#writes.run(call));
  }

  /** The refusal itself does not say that no role could get the permission. */
  async #explained(error: RegistryError): Promise<RegistryError> {
    if (error.kind !== 'refused' || error.status !== 403) return error;
    const state = this.#version === '' ? await this.#send(readsV3.state()) : undefined;
    const version = state?.ok === true ? (state.value.version ?? '') : this.#version;
    if (!/^3\.0\.[01]\b/.test(version)) return error;
    const remedy = 'use an administrator account, or upgrade Nacos to 3.0.2';
    const message = `Nacos ${version} lists instances only for administrators: ${remedy} (${error.message})`;
    return { ...error, message };
  }

  async #withGeneration<T>(next: () => Promise<Result<T>>): Promise<Result<T>> {
    const state = this.#generation === undefined ? await this.state() : undefined;
    return state?.ok === false ? state : next();
  }

  async #askState(): Promise<Result<ServerState | undefined>> {
    const state = await this.#reads.run((dialect) => this.#send(dialect.state()));
    this.#version = state.ok ? (state.value.version ?? '') : '';
    if (state.ok) {
      this.#generation = generationOf(this.#version);
      return state;
    }
    if (state.error.kind === 'failed' && isTemporary(state.error)) return state;
    // Before 3.0, that call belongs to the console, which a server may lack, or a proxy may block.
    const guessed = await this.#send(versionByMetrics);
    if (!guessed.ok && isTemporary(guessed.error)) return guessed;
    const { version, generation } = guessed.ok ? guessed.value : since22;
    this.#generation = generation;
    // There may be other servers.
    return { ok: true, value: this.reads === readsV3 ? undefined : { version, isClustered: true } };
  }
}

function generationOf(version: string): Generation {
  return {
    isOld: /^([01]\.|2\.[01]\b)/.test(version),
    mixesTypes: /^([01]\.|2\.0\.[0-3]\b)/.test(version),
  };
}

const since22 = { version: '2.x', generation: currentGeneration };

/** The counter of the first Raft implementation went with 2.2, and that of clients came with 2.0. */
const versionByMetrics: ApiRequest<typeof since22> = {
  call: read('/v1/ns/operator/metrics', { onlyStatus: 'false' }),
  decode(body) {
    const metrics = objectOf(body, 'metrics');
    if (!('raftNotifyTaskCount' in metrics)) return since22;
    return 'clientCount' in metrics
      ? { version: '2.x', generation: generationOf('2.1') }
      : { version: '1.x', generation: generationOf('1.4') };
  },
};

function isTemporary(error: RegistryError): boolean {
  return error.kind === 'failed'
    ? error.failure.code !== 'bad-answer'
    : [429, 503].includes(error.status);
}

interface Negotiator<Dialect> {
  readonly current: Dialect;
  run<T>(call: DialectCall<Dialect, T>): Promise<Result<T>>;
}

/** Switches to the other dialect if the server lacks a call of the current one. */
function createNegotiator<Dialect>(
  dialects: () => readonly [Dialect, Dialect],
): Negotiator<Dialect> {
  let current: 0 | 1 = 0;
  return {
    get current() {
      return dialects()[current];
    },
    async run(call) {
      const other = current === 0 ? 1 : 0;
      const answer = await call(dialects()[current]);
      if (answer.ok || !isMissing(answer.error)) return answer;
      const next = await call(dialects()[other]);
      if (next.ok) current = other;
      return !next.ok && isMissing(next.error) ? notNacos(answer.error) : next;
    },
  };
}

function notNacos(error: RegistryError): { readonly ok: false; readonly error: RegistryError } {
  const message =
    'no Nacos answers here; give the address of the server, not of its console (8848 and 8080 as a rule), ' +
    'with its context path';
  return { ok: false, error: error.kind === 'refused' ? { ...error, message } : error };
}

/**
 * Returns whether the server lacks the call. 3.x answers 410 if it is disabled, and 501 if it is a
 * call of `/v1` that 3.x never had.
 */
function isMissing(error: RegistryError): boolean {
  return error.kind === 'refused' && [404, 410, 501].includes(error.status);
}
