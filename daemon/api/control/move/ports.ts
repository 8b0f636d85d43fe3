// Starting and ending a move, as the control API needs it. app/move provides this.

import type { Person } from '../../../../proto/gen/syncer/control/v1/control.ts';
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
} from '../../../../proto/gen/syncer/control/v1/move.ts';

/** Returns the report of the recorded move, with at most one service. */
export type ReadReport = () => Promise<MoveReport>;

export interface MoveSteps {
  secondDaemon(): SecondDaemon | undefined;
  finished(): FinishedMove | undefined;
  start(request: StartMoveRequest, by: Person, signal: AbortSignal): Promise<StartMoveResponse>;
  finish(
    request: FinishMoveRequest,
    by: Person,
    signal: AbortSignal,
    report: ReadReport,
  ): Promise<FinishMoveResponse>;
  cancel(
    request: CancelMoveRequest,
    by: Person,
    signal: AbortSignal,
    report: ReadReport,
  ): Promise<CancelMoveResponse>;
}
