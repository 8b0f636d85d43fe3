// The desktop program's own update. A browser has none.

import type { DesktopClient } from '../../proto/ipc/contract.ts';
import type { UpdateState } from '../../proto/ipc/update.ts';

class Updates {
  now = $state.raw<UpdateState | undefined>();

  follow(desktop: DesktopClient): void {
    desktop.watchUpdate(
      {},
      (update) => (this.now = update),
      () => (this.now = undefined),
    );
  }
}

export const updates = new Updates();
