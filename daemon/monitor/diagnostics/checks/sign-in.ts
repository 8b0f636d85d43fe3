// Checks that people can sign in: the provider answers under its configured name, and accepts this client, its
// secret and its authorization request.

import { errorMessageKeys, SyncerError } from '../../../../proto/errors.ts';
import type { TextValue } from '../../../../proto/status/health.ts';
import { fail, ok, skipped, warn, type Check, type CheckFinding } from '../check.ts';

/** Sign-ins allow for the difference, but logs and the expiry of tokens do not. */
const toleranceMs = 30_000;

export const signIn: Check = {
  id: 'sign-in',
  async run({ signIn: provider }) {
    if (provider === undefined) return skipped('doctor.text.sign-in-none');
    const { issuer } = provider;
    try {
      const { clockOffsetMs = 0, warning } = await provider.probe();
      if (warning !== undefined) return findingOf(warning, warn);
      const offset = { durationMs: Math.abs(clockOffsetMs) };
      if (offset.durationMs < toleranceMs) return ok('doctor.text.sign-in', { issuer });
      const direction = clockOffsetMs > 0 ? 'behind' : 'ahead';
      return warn('doctor.text.sign-in-clock', 'doctor.remedy.clock', {
        issuer,
        offset,
        direction,
      });
    } catch (error) {
      if (!(error instanceof SyncerError)) throw error;
      return findingOf(error, fail);
    }
  },
};

function findingOf({ code, parameters }: SyncerError, report: typeof fail): CheckFinding {
  const { text, remedy } = errorMessageKeys(code);
  return report(text, remedy, parameters as Readonly<Record<string, TextValue>>);
}
