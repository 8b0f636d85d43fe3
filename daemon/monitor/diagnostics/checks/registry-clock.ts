// Compares the registry's clock with ours by the `Date` header. The registry itself counts leases,
// so a difference only matters for comparing logs.

import { ok, skipped, warn, type Check } from '../check.ts';
import { askRegistry } from '../registry-probe.ts';

/** Smaller differences may come from the header, which has whole seconds, or from the network. */
const toleranceMs = 2_000;

export const registryClock: Check = {
  id: 'registry-clock',
  async run({ registryAddresses, registryTls, askDriver, running, clock }, signal) {
    const address = running?.sync.registry.address ?? registryAddresses[0];
    if (address === undefined || address === '') return skipped('doctor.text.registry-none');
    const answer = await askRegistry(address, signal, registryTls);
    if (answer.kind === 'silent') {
      // The driver may still reach it, with certificates or another protocol.
      return askDriver === undefined
        ? skipped('doctor.text.registry-clock-silent', { address })
        : skipped('doctor.text.registry-clock-none', { address });
    }
    if (answer.dateMs === undefined) return skipped('doctor.text.registry-clock-none', { address });
    // On average, the header is half a second and half a round trip too old.
    const offsetMs = answer.dateMs + 500 + answer.roundTripMs / 2 - clock.nowMs();
    const values = {
      address,
      offset: { durationMs: Math.abs(offsetMs) },
      direction: offsetMs > 0 ? 'ahead' : 'behind',
    };
    if (Math.abs(offsetMs) > toleranceMs) {
      return warn('doctor.text.registry-clock-off', 'doctor.remedy.clock', values);
    }
    const offset = { durationMs: Math.abs(offsetMs) + 500 + answer.roundTripMs / 2 };
    return ok('doctor.text.registry-clock', { ...values, offset });
  },
};
