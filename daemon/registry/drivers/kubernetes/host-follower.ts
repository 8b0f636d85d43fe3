// Rewrites the copies with a host name when its address changes, as that of a cloud's load balancer often does.

import { every, type Clock, type Timer } from '../../../support/clock.ts';
import { decodeSlice } from './codec.ts';
import type { HostAddresses } from './host-address.ts';
import { hostAndPortsOf, isCallable } from './shape/ports.ts';
import { familyOfAddress } from './shape/service-shape.ts';
import type { Settings } from './settings.ts';
import type { View } from './view.ts';
import { objectKey, serviceLabel, type SliceObject } from './wire.ts';

const intervalMs = 60_000;

export interface HostFollowerOptions {
  readonly view: View;
  readonly settings: Pick<Settings, 'isOwn'>;
  readonly hosts: HostAddresses;
  readonly clock: Clock;
  rewrite(copy: SliceObject): Promise<void>;
}

/** Returns the function that stops it. A timer runs only while some copy has a host name. */
export function followHosts(options: HostFollowerOptions): () => void {
  const { view, settings, hosts, clock } = options;
  const named = new Map<string, { readonly slice: SliceObject; readonly host: string }>();
  let timer: Timer | undefined;

  const follow = async (): Promise<void> => {
    for (const { slice, host } of [...named.values()]) {
      const { namespace, labels } = slice.metadata;
      const group = view.group(objectKey({ namespace, name: labels[serviceLabel] ?? '' }));
      const address = await hosts.of(host, group?.service?.spec.ipFamilies[0]);
      if (timer === undefined) return;
      const isNew = address !== undefined && address !== slice.endpoints[0]?.addresses[0];
      if (isNew && isCallable(address)) await options.rewrite(slice);
    }
  };
  const stopTimer = (): void => {
    timer?.cancel();
    timer = undefined;
  };
  const unsubscribe = view.sliceChanged.on((key, slice) => {
    const copy = slice && settings.isOwn(slice) ? decodeSlice(slice)?.instance : undefined;
    const host = copy && hostAndPortsOf(copy.endpoints).host;
    if (slice === undefined || host === undefined || familyOfAddress(host) !== undefined) {
      if (named.delete(key) && named.size === 0) stopTimer();
      return;
    }
    named.set(key, { slice, host });
    // After a failure, the next round tries again.
    timer ??= every(clock, intervalMs, () => void follow().catch(() => undefined));
  });
  return () => {
    unsubscribe();
    stopTimer();
  };
}
