// Requests about a move from one registry to another.

import type { ControlServiceServer } from '../../../../proto/gen/syncer/control/v1/control.ts';
import { listMoves, moveReport } from '../../../move/report/report.ts';
import type { ControlBackend } from '../ports.ts';
import type { Serve } from '../serve.ts';
import { requireRegistry } from './arguments.ts';

export function moveHandlers(
  backend: Pick<
    ControlBackend,
    'identity' | 'engine' | 'sites' | 'clock' | 'importStatuses' | 'moves' | 'moveFacts'
  >,
  serve: Serve,
) {
  const { moves } = backend;
  const reportWithout = (except: string[]) => (from: string, to: string) =>
    moveReport(backend, { from, to, text: '', states: [], except, offset: 0, limit: 1 });
  return {
    listMoves: serve.unary(() => ({
      ...listMoves(backend),
      secondDaemon: moves.secondDaemon(),
      finished: moves.finished(),
    })),
    getMove: serve.unary((request, _signal, _by, inTurn) => moveReport(backend, request, inTurn)),
    startMove: serve.unary((request, _signal, by) => {
      requireRegistry(backend);
      return moves.start(request, by);
    }),
    finishMove: serve.unary((request, _signal, by) =>
      moves.finish(request, by, reportWithout(request.except)),
    ),
    cancelMove: serve.unary((request, _signal, by) => moves.cancel(request, by, reportWithout([]))),
  } satisfies Partial<ControlServiceServer>;
}
