// Names the permission for the local network of macOS 15. No program can ask whether it has it (Apple's TN3179), and a
// command in Terminal is exempt, so this may be why the other checks pass there and fail in the desktop program.

import { skipped, type Check } from '../check.ts';

export const localNetwork: Check = {
  id: 'local-network',
  run: () => Promise.resolve(skipped('doctor.text.local-network')),
};
