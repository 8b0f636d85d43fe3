// Stops a driver that finds another registry although the settings are unchanged, for example after
// `kubectl config use-context`. It works for every kind whose facts have an `identity`.

import { hash } from 'node:crypto';
import { hasDataFile } from '../store/data-dir/files.ts';
import { readJson, writeJson } from '../store/data-dir/json.ts';
import type { Logger } from '../support/logger.ts';
import type { RegistryDriver, RegistryObserver, WriteResult } from './driver.ts';

/** The options that choose a registry. For external drivers, every option may. */
const choosingOptions: Readonly<Record<string, readonly string[]>> = {
  kubernetes: ['kubeconfig', 'context'],
  consul: ['datacenter'],
};

export interface RegistrySettings {
  readonly kind: string;
  readonly addresses: readonly string[];
  readonly options: Readonly<Record<string, unknown>>;
}

export interface SameRegistry {
  readonly driver: RegistryDriver;
  /** The identity of the registry that was refused, if any. */
  readonly refused: string | undefined;
  /** Makes the refused registry the known one, from the next start on. Throws `data-dir.unusable`. */
  accept(): void;
}

const notWritten: WriteResult<never> = {
  ok: false,
  failure: { code: 'unreachable', retry: true, detail: 'the registry is not the known one' },
};

/** Returns a driver that neither reports nor writes at another registry. `readOnly` stores nothing. */
export function requireSameRegistry(
  inner: RegistryDriver,
  chosen: RegistrySettings,
  parts: { readonly dataDir: string; readonly logger: Logger; readonly readOnly?: boolean },
): SameRegistry {
  const { dataDir, logger } = parts;
  const settings = fingerprintOf(chosen);
  const store = (identity: string): void =>
    writeJson(dataDir, 'registry.json', { settings, identity });
  let known = knownIdentity(dataDir, settings);
  let refused: string | undefined;
  let observer: RegistryObserver | undefined;
  let stopped: Promise<void> | undefined;
  const stop = (): Promise<void> => (stopped ??= inner.stop());

  const identityOf = inner.builtIn?.identity ?? (() => inner.facts().identity);

  const remember = (identity: string): void => {
    known = identity;
    try {
      if (parts.readOnly !== true) store(identity);
    } catch (error) {
      logger.warn({ error: String(error) }, 'the identity of the registry could not be stored');
    }
  };

  /** A registry is remembered only once it has been read, so that a wrong first attempt can be corrected. */
  const isKnown = (hasAnswered = false): boolean => {
    if (refused !== undefined) return false;
    const identity = identityOf();
    if (identity === undefined || identity === known) return true;
    if (known === undefined) {
      if (hasAnswered) remember(identity);
      return true;
    }
    refused = identity;
    const detail = `${known} → ${identity}`;
    const text = `the same settings lead to another registry (${detail})`;
    logger.error({}, `${text}: nothing is written or exported; see “syncer status”`);
    observer?.condition({ state: 'unknown', reason: 'replaced', detail });
    // This also ends the writes that a driver makes by itself. It must not happen inside the driver's own call.
    queueMicrotask(() => {
      stop().catch((error: unknown) =>
        logger.warn({ error: String(error) }, 'the driver did not stop'),
      );
    });
    return false;
  };

  const guarded =
    <Args extends unknown[], T>(call: (...args: Args) => Promise<WriteResult<T>>) =>
    async (...args: Args): Promise<WriteResult<T>> =>
      refused === undefined ? call(...args) : notWritten;

  return {
    get refused() {
      return refused;
    },
    accept() {
      if (refused !== undefined) store(refused);
    },
    driver: {
      ...inner,
      start(given, memory) {
        observer = given;
        if (!isKnown()) return;
        const checking: RegistryObserver = {
          changed(change) {
            if (isKnown(true)) given.changed(change);
          },
          condition(condition) {
            if (isKnown()) given.condition(condition);
          },
          consumerViewChanged: (key) => given.consumerViewChanged?.(key),
        };
        inner.start(checking, memory);
      },
      stop,
      wake() {
        if (refused === undefined) inner.wake();
      },
      ensureService: guarded(inner.ensureService.bind(inner)),
      updateService: guarded(inner.updateService.bind(inner)),
      releaseService: guarded(inner.releaseService.bind(inner)),
      removeService: guarded(inner.removeService.bind(inner)),
      putInstance: guarded(inner.putInstance.bind(inner)),
      removeInstance: guarded(inner.removeInstance.bind(inner)),
      renew: guarded(inner.renew.bind(inner)),
      readInstance: guarded(inner.readInstance.bind(inner)),
    },
  };
}

/** A hash, because options may contain secrets. */
function fingerprintOf({ kind, addresses, options }: RegistrySettings): string {
  const names = choosingOptions[kind] ?? Object.keys(options).sort();
  const values = names.map((name) => [name, options[name]]);
  return hash('sha256', JSON.stringify([kind, addresses.toSorted(), values]), 'hex');
}

/** Returns the registry that these settings have led to before. A damaged file matches no registry. */
function knownIdentity(dataDir: string, settings: string): string | undefined {
  if (!hasDataFile(dataDir, 'registry.json')) return undefined;
  const record = readJson(dataDir, 'registry.json');
  if (record === undefined) return '? (registry.json)';
  return record.settings === settings ? record.identity : undefined;
}
