// Stops a driver that finds the wrong registry, before the engine learns what is in it. That is one with another
// `identity` under unchanged settings, as after `kubectl config use-context`, or one that a `ChangeCheck` finds to be
// another site's.

import { hash } from 'node:crypto';
import { hasDataFile } from '../store/data-dir/files.ts';
import { readJson, writeJson, type ContentOf } from '../store/data-dir/json.ts';
import type { Logger } from '../support/logger.ts';
import type {
  RegistryChange,
  RegistryCondition,
  RegistryDriver,
  RegistryMemory,
  RegistryObserver,
  WriteResult,
} from './driver.ts';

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

/** What the syncer remembers of the registries of its pool (mesh/registry-owner/owner.ts). */
export type RegistryContents = NonNullable<ContentOf<'registry.json'>['contents']>;

/**
 * Looks at a change before the engine does. Returns `undefined` if it may pass at once. Otherwise the promise, which
 * never rejects, names the site whose registry this is: `''` for an unknown one, and `undefined` for ours.
 */
export type ChangeCheck = (
  change: RegistryChange,
  memory: RegistryMemory | undefined,
) => Promise<string | undefined> | undefined;

export interface SameRegistry {
  readonly driver: RegistryDriver;
  /** The identity or the address of the registry that was refused, if any. */
  readonly refused: string | undefined;
  /** As of the start. */
  readonly contents: RegistryContents | undefined;
  remember(contents: RegistryContents): void;
  /** Call it before the driver starts. */
  checkWith(check: ChangeCheck): void;
  /** Makes the refused registry the known one, from the next start on. Throws `data-dir.unusable`. */
  accept(): void;
}

const notWritten = (detail: string): WriteResult<never> => ({
  ok: false,
  failure: { code: 'unreachable', retry: true, detail },
});

/** Returns a driver that neither reports nor writes at another registry. `readOnly` stores nothing. */
export function requireSameRegistry(
  inner: RegistryDriver,
  chosen: RegistrySettings,
  parts: { readonly dataDir: string; readonly logger: Logger; readonly readOnly?: boolean },
): SameRegistry {
  const { dataDir, logger } = parts;
  const settings = fingerprintOf(chosen);
  const stored = readJson(dataDir, 'registry.json');
  // A damaged file matches no registry.
  const isDamaged = stored === undefined && hasDataFile(dataDir, 'registry.json');
  let known = isDamaged
    ? '? (registry.json)'
    : stored?.settings === settings
      ? stored.identity
      : '';
  let contents = stored?.contents;
  let refusal: { readonly identity: string } | { readonly address: string } | undefined;
  let observer: RegistryObserver | undefined;
  let check: ChangeCheck | undefined;
  /** While a change is checked, later reports and all writes wait. */
  let checking: Promise<void> | undefined;
  const waiting: (() => void)[] = [];
  /** Why the registry cannot be reached. */
  let outage: string | undefined;
  let stopped: Promise<void> | undefined;
  const stop = (): Promise<void> => (stopped ??= inner.stop());

  const identityOf = inner.builtIn?.identity ?? (() => inner.facts().identity);
  const store = (): void =>
    writeJson(dataDir, 'registry.json', { settings, identity: known, contents });
  const tryToStore = (): void => {
    try {
      if (parts.readOnly !== true) store();
    } catch (error) {
      logger.warn({ error: String(error) }, 'the identity of the registry could not be stored');
    }
  };

  const refuse = (detail: string, owner?: string): void => {
    const text = `the settings lead to the wrong registry (${detail})`;
    logger.error({}, `${text}: nothing is written or exported; see “syncer status”`);
    const about = owner === undefined ? {} : { owner };
    observer?.condition({ state: 'unknown', reason: 'replaced', detail, ...about });
    // This also ends the writes that a driver makes by itself. It must not happen inside the driver's own call.
    queueMicrotask(() => {
      stop().catch((error: unknown) =>
        logger.warn({ error: String(error) }, 'the driver did not stop'),
      );
    });
  };

  /** A registry is remembered only once it has been read, so that a wrong first attempt can be corrected. */
  const isKnown = (hasAnswered = false): boolean => {
    if (refusal !== undefined) return false;
    const identity = identityOf();
    if (identity === undefined || identity === known) return true;
    if (known === '') {
      if (hasAnswered) {
        known = identity;
        tryToStore();
      }
      return true;
    }
    refusal = { identity };
    refuse(`${known} → ${identity}`);
    return false;
  };

  const inOrder = (report: () => void): void => {
    if (checking === undefined) report();
    else waiting.push(report);
  };

  const passAfter = async (verdict: Promise<string | undefined>, pass: () => void) => {
    const owner = await verdict;
    checking = undefined;
    const later = waiting.splice(0);
    if (stopped !== undefined) return;
    if (owner === undefined) for (const report of [pass, ...later]) inOrder(report);
    else {
      refusal = { address: inner.facts().address };
      refuse(`the registry of ${owner || 'another site'}`, owner);
    }
  };

  const guarded =
    <Args extends unknown[], T>(call: (...args: Args) => Promise<WriteResult<T>>) =>
    async (...args: Args): Promise<WriteResult<T>> => {
      while (checking !== undefined) await checking;
      return refusal === undefined
        ? call(...args)
        : notWritten('the registry is not the known one');
    };

  /** What answers after an outage may be another registry, so it is read first. */
  const afterRead = <Args extends unknown[], T>(call: (...args: Args) => Promise<WriteResult<T>>) =>
    guarded(async (...args: Args) => (outage === undefined ? call(...args) : notWritten(outage)));

  return {
    get refused() {
      return refusal && ('identity' in refusal ? refusal.identity : refusal.address);
    },
    contents,
    remember(now) {
      if (refusal !== undefined) return;
      contents = now;
      tryToStore();
    },
    checkWith(given) {
      check = given;
    },
    accept() {
      if (refusal === undefined) return;
      if ('identity' in refusal) known = refusal.identity;
      else contents = { own: '', others: {}, ...contents, isAccepted: true };
      store();
    },
    driver: {
      ...inner,
      start(given, memory) {
        observer = given;
        if (!isKnown()) return;
        const changed = (change: RegistryChange): void => {
          if (!isKnown(true)) return;
          const verdict = check?.(change, memory);
          if (verdict === undefined) given.changed(change);
          else checking = passAfter(verdict, () => given.changed(change));
        };
        const condition = (now: RegistryCondition): void => {
          outage = now.state === 'unknown' && now.reason === 'unreachable' ? now.detail : undefined;
          if (isKnown()) given.condition(now);
        };
        const gate: RegistryObserver = {
          changed: (change) => inOrder(() => changed(change)),
          condition: (now) => inOrder(() => condition(now)),
          consumerViewChanged: (key) => given.consumerViewChanged?.(key),
        };
        inner.start(gate, memory);
      },
      stop,
      wake() {
        if (refusal === undefined) inner.wake();
      },
      witnesses: () => (checking === undefined ? inner.witnesses?.() : undefined),
      ensureService: afterRead(inner.ensureService.bind(inner)),
      updateService: afterRead(inner.updateService.bind(inner)),
      releaseService: afterRead(inner.releaseService.bind(inner)),
      removeService: afterRead(inner.removeService.bind(inner)),
      putInstance: afterRead(inner.putInstance.bind(inner)),
      removeInstance: afterRead(inner.removeInstance.bind(inner)),
      renew: guarded(inner.renew.bind(inner)),
      readInstance: guarded(inner.readInstance.bind(inner)),
    },
  };
}

/** Differs if the settings may lead to another registry. A hash, because options may contain secrets. */
function fingerprintOf({ kind, addresses, options }: RegistrySettings): string {
  const names = choosingOptions[kind] ?? Object.keys(options).sort();
  const values = names.map((name) => [name, options[name]]);
  return hash('sha256', JSON.stringify([kind, addresses.toSorted(), values]), 'hex');
}
