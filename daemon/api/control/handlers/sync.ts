// Requests by which people steer synchronisation: held removals, pauses, retiring a site.

import { pauseDirections, type PauseDirection } from '../../../../proto/control/pause-choices.ts';
import type {
  ControlServiceServer,
  HeldSelection as HeldSelectionMessage,
  PauseResponse,
} from '../../../../proto/gen/syncer/control/v1/control.ts';
import { SyncerError, wrongArgument } from '../../../../proto/errors.ts';
import { longestAbsenceMs } from '../../../model/records.ts';
import { idsOfGroup } from '../../../sync/removal/held-review.ts';
import type { HeldSelection } from '../../../sync/types.ts';
import { requirePausableExport } from '../export-pause.ts';
import { quarantineSite } from '../quarantine-site.ts';
import { closeSite } from '../retire-site.ts';
import type { ControlBackend } from '../ports.ts';
import { type Serve } from '../serve.ts';
import { requireRegistry } from './arguments.ts';

export function syncHandlers(
  backend: Pick<
    ControlBackend,
    | 'identity'
    | 'engine'
    | 'sites'
    | 'heldSources'
    | 'storage'
    | 'clock'
    | 'poolView'
    | 'exportStatuses'
    | 'closeSite'
    | 'admission'
  >,
  serve: Serve,
) {
  const { engine, storage } = backend;
  return {
    listHeld: serve.unary(({ cluster }) => ({
      held: engine
        .held()
        .filter((held) => cluster === '' || held.cluster === cluster)
        .map((held) => ({ ...held })),
    })),
    approve: serve.unary(async (selection, _signal, by) => ({
      count: await engine.approve(
        { ...parseSelection(backend, selection), kept: selection.kept },
        by,
      ),
    })),
    keep: serve.unary(async ({ selection, untilMs }, _signal, by) => ({
      count: await engine.keep(parseSelection(backend, selection), untilMs, by),
    })),
    pause: serve.unary(async ({ cluster, untilMs, direction: asked }, _signal, by) => {
      requireRegistry(backend);
      const [site, direction] = [knownPeer(backend, cluster), directionOf(asked)];
      if (site !== undefined && direction === 'both') requirePausableExport(backend, site);
      engine.pause(site, endOfPause(untilMs, backend.clock.nowMs()), by, direction);
      await storage.confirmOverrides();
      return pausedNow(backend, cluster);
    }),
    resume: serve.unary(async ({ cluster }, _signal, by) => {
      if (engine.status().unconfirmed !== undefined) throw new SyncerError('store.unconfirmed');
      engine.resume(knownPeer(backend, cluster), by);
      await storage.confirmOverrides();
      return pausedNow(backend, cluster);
    }),
    quarantine: serve.unary(async (request, _signal, by) => {
      const outcome = quarantineSite(backend, request, by);
      if (request.action !== 'plan') await storage.confirmOverrides();
      return outcome;
    }),
    stopWaiting: serve.unary(async (_request, _signal, by) => ({
      ended: await engine.stopWaiting(by),
    })),
    closeSite: serve.unary(async ({ cluster, action }, _signal, by) => {
      requireRegistry(backend);
      const outcome = closeSite(backend, cluster, action, by);
      if (action === 'close' || action === 'reopen') await storage.confirmOverrides();
      return outcome;
    }),
    dismissServices: serve.unary(async ({ services, all = false }, _signal, by) => {
      if (all === services.length > 0) {
        throw wrongArgument('services', services.join(', ') || 'empty', 'either names, or all');
      }
      const dismissed = [...engine.dismissServices(all ? undefined : services, by)];
      await storage.confirmOverrides();
      return { dismissed };
    }),
  } satisfies Partial<ControlServiceServer>;
}

function directionOf(asked: string | undefined): PauseDirection | undefined {
  const direction = pauseDirections.find((each) => each === asked);
  if (direction !== undefined || asked === undefined) return direction;
  throw wrongArgument('direction', asked, pauseDirections.join(', '));
}

function endOfPause(untilMs: number | undefined, nowMs: number): number | undefined {
  if (untilMs === undefined || (untilMs > nowMs && untilMs <= nowMs + longestAbsenceMs)) {
    return untilMs;
  }
  throw wrongArgument(
    'until_ms',
    Number.isFinite(untilMs) ? new Date(untilMs).toISOString() : String(untilMs),
    'a time to come, within 365d',
  );
}

/** Throws for an unknown site, so that a typing mistake does not look like a success. */
function knownPeer({ engine }: Pick<ControlBackend, 'engine'>, site: string): string | undefined {
  if (site === '') return undefined;
  const status = engine.status();
  if (status.peers.some((peer) => peer.cluster === site)) return site;
  throw new SyncerError('request.not-found', { kind: 'cluster', name: site });
}

function pausedNow({ engine }: Pick<ControlBackend, 'engine'>, site: string): PauseResponse {
  const status = engine.status();
  return {
    pausedAll: status.pausedAll,
    exportPaused: (status.peers.find((peer) => peer.cluster === site) ?? status).exportPaused,
    pausedClusters: status.peers.filter((peer) => peer.paused).map((peer) => peer.cluster),
  };
}

function parseSelection(
  { heldSources }: Pick<ControlBackend, 'heldSources'>,
  message: HeldSelectionMessage | undefined,
): HeldSelection {
  const which = message?.which;
  switch (which?.$case) {
    case 'ids':
      return { ids: which.ids.ids };
    case 'cluster':
      return { cluster: which.cluster };
    case 'group':
      return { ids: idsOfGroup(heldSources, which.group, message?.kept) };
    case 'all':
      if (which.all) return { all: true };
      break;
    case undefined:
      break;
  }
  throw wrongArgument('selection', 'nothing', 'ids, a site, or all');
}
