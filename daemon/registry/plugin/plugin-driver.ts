// An external driver as a `RegistryDriver`. Restarts its thread when it ends, counts faults, and guards removals. No
// fault of a driver makes it throw.

import type { Instance } from '../../model/service.ts';
import { readInstanceStamp } from '../../model/stamp.ts';
import { backoff } from '../../support/backoff.ts';
import { every, type Timer } from '../../support/clock.ts';
import type { RegistryAccess } from '../access.ts';
import { createConditionReporter } from '../informer/condition-reporter.ts';
import { deriveCondition } from '../informer/condition.ts';
import { eachLimited } from '../each-limited.ts';
import { instanceKey } from '../codec/instance-fields.ts';
import type {
  DriverEnvironment,
  InstanceRef,
  RegistryChange,
  RegistryCondition,
  RegistryDriver,
  RegistryFacts,
  RegistryMemory,
  RegistryObserver,
  WriteResult,
} from '../driver.ts';
import type { CallName } from './validation.ts';
import { viewByRules } from './consumer-rules.ts';
import { applyContentRules, lossesByRules } from './content-rules.ts';
import type { DriverDescription } from './definition.ts';
import { DriverThread, type DriverFault } from './driver-thread.ts';
import { defaultLimits, type PluginLimits } from './limits.ts';
import type { DriverLocation } from './locate.ts';
import { secretsOf } from './secrets.ts';
import { createRemovalGuard } from './removal-guard.ts';

/** How often to check whether held removals are due. */
const checkEveryMs = 1_000;
/** How many held instances to read concurrently. */
const concurrency = 4;

export interface PluginDriverOptions {
  readonly location: DriverLocation;
  readonly description: DriverDescription;
  /** Checked values of the driver's own options. */
  readonly options: Readonly<Record<string, unknown>>;
  /** From the settings that all kinds share. */
  readonly registry?: RegistryAccess;
  readonly limits?: Partial<PluginLimits>;
}

/** For a driver that runs only in a test. */
export const noRegistry: RegistryAccess = { addresses: [], cluster: 'default', pollMinMs: 200 };

/** The thread starts with `start`, or with the first call. */
export function createPluginDriver(
  given: PluginDriverOptions,
  environment: DriverEnvironment,
): RegistryDriver {
  const { location, description, options, registry = noRegistry } = given;
  const { kind } = description;
  const { clock } = environment;
  const limits = { ...defaultLimits, ...given.limits };
  const logger = environment.logger.child({ part: kind });
  const guard = createRemovalGuard();
  const restartWaits = backoff(
    { initialMs: limits.restartMs, maxMs: limits.maxRestartMs, factor: 2 },
    environment.random,
  );
  let thread: DriverThread | undefined;
  let observer: RegistryObserver | undefined;
  let memory: RegistryMemory | undefined;
  /** Whether everything has been reported once. */
  let hasReported = false;
  let driverCondition: RegistryCondition = starting;
  let unknownSinceMs: number | undefined;
  let facts: RegistryFacts | undefined;
  let witnesses: readonly string[] | undefined;
  let faults = 0;
  let lastFault: DriverFault | undefined;
  let spawnedMs = 0;
  let restart: Timer | undefined;
  let checks: Timer | undefined;
  let confirming: Promise<void> | undefined;
  let stopped = false;

  const reportCondition = createConditionReporter(
    (condition) => observer?.condition(condition),
    () => facts?.address ?? location.wanted,
    logger,
    clock,
  );
  const updateCondition = (): void => {
    const held = guard.held();
    if (driverCondition.state === 'unknown' || held === undefined) reportCondition(driverCondition);
    else reportCondition(deriveCondition({ clock, held: [held] }));
  };
  const setDriverCondition = (condition: RegistryCondition): void => {
    if (condition.state === 'answering') unknownSinceMs = undefined;
    else unknownSinceMs ??= clock.monotonicMs();
    driverCondition = condition;
    updateCondition();
  };
  const recordFault = (fault: DriverFault): void => {
    faults += 1;
    lastFault = fault;
    logger.warn({ fault: fault.code, driver: location.wanted }, `driver fault: ${fault.detail}`);
  };
  const reportChange = (change: RegistryChange): void => {
    const hasChanges =
      change.services.length +
        change.instances.length +
        change.removedInstances.length +
        change.removedServices.length >
      0;
    if (!hasReported || hasChanges) observer?.changed(change);
    hasReported = true;
  };

  const spawn = (): DriverThread => {
    spawnedMs = clock.monotonicMs();
    unknownSinceMs = spawnedMs;
    const settings = {
      url: location.url,
      options,
      registry,
      clockModule: clock.module,
    };
    const spawned = new DriverThread(settings, {
      clock,
      logger,
      limits,
      secrets: secretsOf(description, settings),
      events: {
        created: () => undefined,
        changed(change, complete) {
          const nowMs = clock.monotonicMs();
          reportChange(guard.take(change, { nowMs, complete, unknownSinceMs }));
          updateCondition();
        },
        condition: setDriverCondition,
        facts(next, markers) {
          facts = next;
          witnesses = markers;
        },
        fault: recordFault,
        ended(fault) {
          if (thread === spawned) thread = undefined;
          recordFault(fault);
          if (stopped) return;
          if (clock.monotonicMs() - spawnedMs > limits.stableAfterMs) restartWaits.reset();
          const waitMs = restartWaits.nextMs();
          const restartText = `restarts in ${Math.ceil(waitMs / 1_000)} s`;
          const detail = `driver '${location.wanted}' ${fault.code}: ${fault.detail}; ${restartText}`;
          setDriverCondition({ state: 'unknown', reason: 'driver-fault', detail });
          restart = clock.after(waitMs, startThread);
        },
      },
    });
    return spawned;
  };
  const startThread = (): void => {
    if (stopped || thread !== undefined) return;
    thread = spawn();
    if (observer !== undefined) thread.start(hasReported ? { known: guard.size } : memory);
  };

  const call = async <T>(
    method: CallName,
    args: readonly unknown[],
    signal: AbortSignal,
  ): Promise<WriteResult<T>> => {
    signal.throwIfAborted();
    if (thread === undefined) {
      const why = lastFault === undefined ? '' : `: ${lastFault.code}: ${lastFault.detail}`;
      const detail = `driver '${location.wanted}' is not running${why}`;
      return { ok: false, failure: { code: 'unreachable', retry: true, detail } };
    }
    return thread.call(method, args, signal);
  };
  /** An answer about another instance is a failure. */
  const wrongAnswer = <T>(detail: string): WriteResult<T> => {
    recordFault({ code: 'garbage', detail });
    return { ok: false, failure: { code: 'server-error', retry: true, detail } };
  };

  const readInstance: RegistryDriver['readInstance'] = async (ref, signal) => {
    const result = await call<Instance | undefined>('readInstance', [ref], signal);
    if (!result.ok || result.value === undefined) return result;
    return result.value.instanceId === ref.instanceId && result.value.serviceId === ref.serviceId
      ? result
      : wrongAnswer(
          `readInstance was asked for ${ref.instanceId}, gave ${result.value.instanceId}`,
        );
  };

  const confirm = async (refs: readonly InstanceRef[]): Promise<void> => {
    const absent: InstanceRef[] = [];
    let present = 0;
    await eachLimited(refs, concurrency, async (ref) => {
      const read = await readInstance(ref, AbortSignal.timeout(2 * limits.callMs));
      if (!read.ok) return;
      if (read.value === undefined) absent.push(ref);
      else {
        guard.refuted(ref);
        present += 1;
      }
    });
    if (stopped) return;
    const removed = guard.confirmed(absent, clock.monotonicMs());
    reportChange({ services: [], instances: [], ...removed, seenAtMs: clock.nowMs() });
    if (present > 0) {
      const detail = `it left out ${present} instances that it gives when asked for them`;
      thread?.fail({ code: 'contradiction', detail });
    }
    updateCondition();
  };
  const checkHeld = (): void => {
    if (
      guard.held() === undefined ||
      driverCondition.state !== 'answering' ||
      confirming !== undefined
    )
      return;
    confirming = confirm(guard.due(clock.monotonicMs()))
      .catch((error: unknown) => logger.error({ err: error }, 'the check of held removals failed'))
      .finally(() => {
        confirming = undefined;
      });
  };

  return {
    kind,
    renewBatchSize: description.renewBatchSize,
    facts: () => ({
      kind,
      address: facts?.address ?? location.wanted,
      version: facts?.version ?? 'unknown',
      findings: {
        ...facts?.findings,
        driver: `${description.title.en} ${description.version}`,
        'driver-faults': String(faults),
        ...(lastFault === undefined
          ? {}
          : { 'driver-last-fault': `${lastFault.code}: ${lastFault.detail}` }),
      },
      roundMs: facts?.roundMs,
      intervalMs: facts?.intervalMs,
      readLoad: driverCondition.state === 'answering' ? facts?.readLoad : undefined,
      maxReadShare: registry.maxReadShare,
    }),
    start(newObserver, earlierMemory) {
      observer = newObserver;
      memory = earlierMemory;
      setDriverCondition(starting);
      startThread();
      checks = every(clock, checkEveryMs, checkHeld);
    },
    async stop() {
      stopped = true;
      observer = undefined;
      restart?.cancel();
      checks?.cancel();
      await thread?.stop();
      thread = undefined;
      await confirming;
    },
    wake: () => thread?.wake(),
    stopWaiting() {
      guard.stopWaiting(clock.monotonicMs());
      thread?.stopWaiting();
    },
    ownersWaitMs: typeof options.ownersWaitMs === 'number' ? options.ownersWaitMs : undefined,
    witnesses: () => witnesses,
    normalise: (instance) => applyContentRules(instance, description.content),
    losses: (copy) => lossesByRules(copy, description.content),
    consumerView: viewByRules(description.content, description.consumers),
    ignoresCase: description.consumers?.ignoresCase,
    readInstance,
    ensureService: (service, origin, signal) => call('ensureService', [service, origin], signal),
    updateService: (service, origin, signal) => call('updateService', [service, origin], signal),
    releaseService: (ref, signal) => call('releaseService', [ref], signal),
    removeService: (ref, signal) => call('removeService', [ref], signal),
    async putInstance(key, copy, signal) {
      if (readInstanceStamp(copy.properties) === undefined) {
        throw new TypeError(`copy ${copy.instanceId} carries no stamp`);
      }
      return call('putInstance', [key, copy], signal);
    },
    removeInstance: (ref, origin, signal) => call('removeInstance', [ref, origin], signal),
    async renew(refs, signal) {
      const result = await call<{ missing: readonly InstanceRef[] }>('renew', [refs], signal);
      if (!result.ok) return result;
      const asked = new Set(refs.map(instanceKey));
      const unasked = result.value.missing.find((ref) => !asked.has(instanceKey(ref)));
      return unasked === undefined
        ? result
        : wrongAnswer(`renew named ${unasked.instanceId} as missing, which it was not asked for`);
    },
  };
}

const starting: RegistryCondition = {
  state: 'unknown',
  reason: 'starting',
  detail: 'nothing was read yet',
};
