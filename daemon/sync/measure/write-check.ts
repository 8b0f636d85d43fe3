// Finds out whether copies can be written, for the trial of a version or of settings: it registers a canary with the calls
// that a copy takes, reads it back, and removes it. The leader's own canary is not touched, so a follower may do it too.

import { trialWriter, type WriteCheck } from '../../model/canary.ts';
import { stampKeys } from '../../model/stamp.ts';
import type { RegistryDriver, WriteResult } from '../../registry/driver.ts';
import { failedAs } from '../../registry/write-failure.ts';
import { sleep, type Clock } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import { refOf } from '../local/local-view.ts';
import type { SyncState } from '../plan/state.ts';
import { leaseCheck } from '../rules/copy.ts';
import { outOfServiceAt } from '../rules/copy-status.ts';
import { buildCanary, canaryService } from './canary.ts';

interface Dependencies {
  readonly state: Pick<SyncState, 'cluster' | 'view'>;
  readonly driver: RegistryDriver;
  readonly role: { readonly epoch: number };
  readonly clock: Clock;
  readonly logger: Logger;
}

/** What a killed syncer leaves behind ends with this lease. */
const leaseSeconds = 120;
/** Other refusals may be the answer to a wrong request. */
const refusals: ReadonlySet<string> = new Set(['rights', 'policy', 'quota']);
const timeoutMs = 8_000;
/** Another replica may remove the canary's service meanwhile, and a registry's servers may differ for a moment. */
const attempts = 3;
const pauseMs = 300;

/** Never rejects. */
export async function checkWrites(deps: Dependencies): Promise<WriteCheck> {
  const { clock, logger } = deps;
  const timeout = new AbortController();
  const timer = clock.after(timeoutMs, () => timeout.abort(new Error('no answer')));
  try {
    for (let attempt = 1; ; attempt++) {
      const result = await writeOnce(deps, timeout.signal);
      if (result.ok) return 'works';
      logger.debug({ ...result.failure }, 'the canary of a trial could not be written');
      if (refusals.has(result.failure.code)) return 'refused';
      if (attempt === attempts) return 'fails';
      await sleep(clock, pauseMs, timeout.signal);
    }
  } catch (error) {
    logger.warn({ error: String(error) }, 'the canary of a trial could not be written');
    return 'fails';
  } finally {
    timer.cancel();
  }
}

async function writeOnce(
  { state: { cluster, view }, driver, role, clock }: Dependencies,
  signal: AbortSignal,
): Promise<WriteResult<unknown>> {
  const [first] = view.services();
  const { domain, project } = first?.service ?? canaryService;
  const service = { ...canaryService, domain, project };
  const ensured = await driver.ensureService(service, cluster, signal);
  if (!ensured.ok) return ensured;
  const { serviceId, created } = ensured.value;
  const text = String(clock.nowMs());
  const facts = {
    origin: cluster,
    writer: trialWriter(cluster),
    epoch: role.epoch,
    text,
    serviceId,
  };
  const canary = buildCanary({ ...facts, status: outOfServiceAt(driver.kind) });
  const serviceRef = refOf({ ...service, serviceId });
  const ref = { ...serviceRef, instanceId: canary.instanceId };

  const readBack = async (): Promise<WriteResult<unknown>> => {
    for (let attempt = 1; attempt <= attempts; attempt++) {
      const read = await driver.readInstance(ref, signal);
      if (!read.ok || read.value?.properties[stampKeys.canary] === text) return read;
      await sleep(clock, pauseMs, signal);
    }
    return failedAs('server-error', 'the canary was accepted, but is not there');
  };
  const healthCheck = leaseCheck(leaseSeconds);
  const put = await driver.putInstance(service, { ...canary, healthCheck }, signal);
  const read = put.ok ? await readBack() : put;
  const removed = put.ok ? await driver.removeInstance(ref, cluster, signal) : put;
  // The registry keeps a service that has got another canary meanwhile.
  if (created) await driver.removeService(serviceRef, signal);
  return read.ok ? removed : read;
}
