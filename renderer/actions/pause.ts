// Pausing and resuming from wherever it is offered.

import * as actions from '../../proto/actions/pause.ts';
import type { DaemonClient } from '../../proto/ipc/contract.ts';
import { perform } from './sites.ts';

export function pause(daemon: DaemonClient, how: actions.Pause): void {
  void perform(actions.pause(how), daemon);
}

export function resume(daemon: DaemonClient, site: string): void {
  void perform(actions.resume(site), daemon);
}
