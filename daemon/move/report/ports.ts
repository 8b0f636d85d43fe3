// Starting and ending a move, as the control API needs it. The parent folder provides this.

import type { Person } from '../../../proto/gen/syncer/control/v1/control.ts';
import type {
  CancelMoveRequest,
  CancelMoveResponse,
  FinishedMove,
  FinishMoveRequest,
  FinishMoveResponse,
  MoveReport,
  SecondDaemon,
  StartMoveRequest,
  StartMoveResponse,
} from '../../../proto/gen/syncer/control/v1/move.ts';
import type { SecondDaemonHealth } from '../../monitor/health/move-conditions.ts';

/** Returns the report of a move, with at most one service. */
export type ReadReport = (from: string, to: string) => Promise<MoveReport>;

export interface MoveSteps {
  secondDaemon(): SecondDaemon | undefined;
  /** The two sites, if this is one of the two daemons of a move. */
  pair(): { readonly from: string; readonly to: string } | undefined;
  /** How the second daemon is doing while the move runs. */
  health(): SecondDaemonHealth | undefined;
  finished(): FinishedMove | undefined;
  start(request: StartMoveRequest, by: Person): Promise<StartMoveResponse>;
  finish(request: FinishMoveRequest, by: Person, report: ReadReport): Promise<FinishMoveResponse>;
  cancel(request: CancelMoveRequest, by: Person, report: ReadReport): Promise<CancelMoveResponse>;
}
