// Compares the clocks of peers with ours, as measured by the heartbeats.

import { ok, skipped, warn, type Check } from '../check.ts';

const toleranceMs = 2_000;

export const peerClocks: Check = {
  id: 'peer-clocks',
  async run({ running }) {
    if (running === undefined) return skipped('doctor.text.needs-daemon');
    const measured = running.sync.peers.flatMap(
      ({ cluster, link, clockOffsetMs: offsetMs, roundTripMs = 0 }) =>
        offsetMs === undefined || link !== 'connected'
          ? []
          : [{ cluster, offsetMs, errorMs: Math.max(1, roundTripMs / 2) }],
    );
    const worst = measured.sort((a, b) => Math.abs(b.offsetMs) - Math.abs(a.offsetMs))[0];
    if (worst === undefined) return skipped('doctor.text.peer-clocks-unmeasured');
    const values = {
      cluster: worst.cluster,
      count: measured.length,
      offset: { durationMs: Math.abs(worst.offsetMs) },
      direction: worst.offsetMs > 0 ? 'ahead' : 'behind',
    };
    if (Math.abs(worst.offsetMs) > toleranceMs) {
      return warn('doctor.text.peer-clocks-off', 'doctor.remedy.clock', values);
    }
    // The offset is accurate to half the round trip.
    const offset = { durationMs: Math.abs(worst.offsetMs) + worst.errorMs };
    return ok('doctor.text.peer-clocks', { ...values, offset });
  },
};
