// The two files that make up the registry: the site's own, which is only read, and that of the copies.

import { readFile } from 'node:fs/promises';
import {
  createKeyedLock,
  type Instance,
  type PluginEnvironment,
  type ReadingTrouble,
  type Service,
} from '@servicecenter-syncer/driver-kit';
import { Copies, keyOf, systemCode } from './copies.ts';
import { FormatError, parseFile } from './file-format.ts';

/** The content of the site's own file, by service id and by `keyOf`. */
export interface Natives {
  readonly services: ReadonlyMap<string, Service>;
  readonly instances: ReadonlyMap<string, Instance>;
}

type ReadResult<T> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly error: ReadingTrouble };

export class Files {
  readonly paths: { readonly own: string; readonly copies: string };
  readonly copies: Copies;
  readonly #errorText: PluginEnvironment['errorText'];
  readonly #lock = createKeyedLock();
  /** Every call reads the file, but it rarely changes, and parsing is slow. */
  #parsed: { readonly text: string; readonly natives: Natives } | undefined;

  constructor(paths: Files['paths'], { clock, errorText }: PluginEnvironment) {
    this.paths = paths;
    this.copies = new Copies(paths.copies, () => clock.nowMs());
    this.#errorText = errorText;
  }

  /** Reads both files, and then calls `use`. Calls take turns, so that a read never undoes a change to `copies`. */
  read<T>(use: (natives: Natives) => T): Promise<ReadResult<T>> {
    return this.#lock.run('files', async () => {
      const natives = await this.#readNatives();
      if (!natives.ok) return natives;
      await this.copies.refresh();
      return { ok: true, value: use(natives.value) };
    });
  }

  async #readNatives(): Promise<ReadResult<Natives>> {
    try {
      const text = await readFile(this.paths.own, 'utf8');
      if (this.#parsed?.text !== text) this.#parsed = { text, natives: parseNatives(text) };
      return { ok: true, value: this.#parsed.natives };
    } catch (error) {
      return { ok: false, error: this.#classify(error) };
    }
  }

  #classify(error: unknown): ReadingTrouble {
    const detail = error instanceof Error ? error.message : String(error);
    if (error instanceof FormatError) {
      return { reason: 'bad-answer', detail: this.#errorText('format', detail), interrupts: false };
    }
    const code = systemCode(error) === 'ENOENT' ? 'missing' : 'unreadable';
    return { reason: 'unreachable', detail: this.#errorText(code, detail), interrupts: true };
  }
}

function parseNatives(text: string): Natives {
  const { services, instances } = parseFile(text);
  return {
    services: new Map(services.map((service) => [service.serviceId, service])),
    instances: new Map(instances.map((instance) => [keyOf(instance), instance])),
  };
}
