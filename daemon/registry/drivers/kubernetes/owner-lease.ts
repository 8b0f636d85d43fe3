// Maintains a `Lease` object. It shows that the syncer is alive, and which of several processes
// maintains the copies.

import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import type { Clock } from '../../../support/clock.ts';
import type { Logger } from '../../../support/logger.ts';
import { detailOf } from '../../write-failure.ts';
import type { Result } from '../../result.ts';
import { isConflict, isNotFound } from './api.ts';
import type { Client } from './client.ts';
import { owner, withMarks, type RawMetadata } from './wire.ts';
import type { Settings } from './settings.ts';

/** How often the `Lease` is renewed while copies are written or renewed. */
const renewIntervalMs = 10_000;
/** After this time, readers may assume that the process is dead. */
const leaseDurationSeconds = 60;

export interface OwnerLease {
  /** Takes or renews the `Lease` in the background, because this process is writing or renewing copies. */
  renewIfDue(): void;
  /** Returns whether no other process has taken it since. */
  isOwner(signal: AbortSignal): Promise<Result<boolean>>;
}

interface LeaseObject {
  readonly metadata?: RawMetadata;
  readonly spec?: { readonly holderIdentity?: string };
}

export function createOwnerLease(
  client: Client,
  { latinSite, home, marks }: Pick<Settings, 'latinSite' | 'home' | 'marks'>,
  clock: Clock,
  logger: Logger,
): OwnerLease {
  const holderIdentity = `${hostname()}-${randomUUID().slice(0, 8)}`;
  const folder = `/apis/coordination.k8s.io/v1/namespaces/${home}/leases`;
  const name = `${owner}-${latinSite}`;
  const path = `${folder}/${name}`;
  let renewedMs = -Infinity;

  const renew = async (): Promise<void> => {
    const found = await client.call('GET', path);
    const spec = {
      holderIdentity,
      leaseDurationSeconds: leaseDurationSeconds,
      renewTime: new Date(clock.nowMs()).toISOString().replace('Z', '000Z'),
    };
    const existing = (found.ok ? found.value : {}) as LeaseObject;
    const metadata = withMarks<RawMetadata>(existing.metadata ?? { name, namespace: home }, marks);
    const written = isNotFound(found)
      ? await client.call('POST', folder, { metadata, spec })
      : found.ok
        ? await client.call('PUT', path, { metadata, spec })
        : found;
    // After a conflict, the process that continues to write copies renews it again.
    if (written.ok || isConflict(written)) return;
    logger.warn({}, detailOf(written.error, `renewing the Lease ${name}`));
  };
  return {
    renewIfDue() {
      const nowMs = clock.monotonicMs();
      if (nowMs - renewedMs < renewIntervalMs) return;
      renewedMs = nowMs;
      void renew();
    },
    async isOwner(signal) {
      const found = await client.call('GET', path, undefined, signal);
      if (!found.ok) return found;
      const { spec } = found.value as LeaseObject;
      return { ok: true, value: spec?.holderIdentity === holderIdentity };
    },
  };
}
