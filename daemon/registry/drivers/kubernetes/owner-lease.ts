// Maintains a `Lease` object. It shows that the syncer is alive, and which of several processes
// maintains the copies.

import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import type { Clock } from '../../../support/clock.ts';
import type { Result } from '../../result.ts';
import type { Client } from './client.ts';
import { owner } from './wire.ts';
import type { Settings } from './settings.ts';
import { isMissing } from './managed-services.ts';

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
  readonly metadata?: object;
  readonly spec?: { readonly holderIdentity?: string };
}

export function createOwnerLease(
  client: Client,
  { latinSite, home }: Pick<Settings, 'latinSite' | 'home'>,
  clock: Clock,
  failed: (outcome: Result<unknown>) => void,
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
    const { metadata = { name, namespace: home } } = (found.ok ? found.value : {}) as LeaseObject;
    const written = isMissing(found)
      ? await client.call('POST', folder, { metadata, spec })
      : found.ok
        ? await client.call('PUT', path, { metadata, spec })
        : found;
    // Another process wrote it meanwhile. The one that continues to write copies will renew it
    // again.
    const isOvertaken =
      !written.ok && written.error.kind === 'refused' && written.error.status === 409;
    if (!written.ok && !isOvertaken) failed(written);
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
