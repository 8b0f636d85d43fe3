// Checks that calls through the pool arrive, from the address that consumers dial.

import { fail, ok, skipped, warn, type Check } from '../check.ts';

export const calls: Check = {
  id: 'calls',
  async run({ tryCalls }) {
    if (tryCalls === undefined) return skipped('doctor.text.calls-no-daemon');
    const attempts = await tryCalls();
    const shown = attempts.find(({ failedStep }) => failedStep !== undefined) ?? attempts[0];
    if (shown === undefined) return skipped('doctor.text.calls-none');
    if (shown.failedStep === undefined) {
      const { steps, isOwnPort = false } = shown;
      return ok('why.chain.works', {
        chain: steps.join(' → '),
        address: steps[0] ?? '',
        isOwnPort: String(isOwnPort),
      });
    }
    // Anything but a port that is not open may be the fault of another machine.
    const report = shown.result === 'no-port' ? fail : warn;
    return report('why.chain.fails', 'doctor.remedy.calls', {
      chain: shown.steps.join(' → '),
      step: shown.steps[shown.failedStep] ?? '',
      isSaid: 'false',
      cause: shown.problem?.sentence ?? '',
    });
  },
};
