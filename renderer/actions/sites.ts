// The sites at which the window runs an action.

import type { Action, Effects, Site } from '../../proto/actions/action.ts';
import type { Fleet } from '../../proto/actions/fleet.ts';
import { applyAt, exceeds, isConflict, ownRank, rankOf } from '../../proto/actions/run.ts';
import { requests, type ControlMethod } from '../../proto/control/requests.ts';
import { suffices } from '../../proto/control/roles.ts';
import { SyncerError } from '../../proto/errors.ts';
import type { DaemonClient } from '../../proto/ipc/contract.ts';
import type { FleetSite } from '../../proto/status/fleet-site.ts';
import { daemonAt } from '../lib/host.ts';
import { language } from '../lib/language.svelte.ts';
import { managedSites } from '../lib/managed-sites.svelte.ts';
import { noteFailure } from '../lib/order.ts';
import { target } from '../lib/target.ts';
import { toasts } from '../lib/toasts.svelte.ts';
import { ownSite, shownSite } from '../manage/names.ts';
import type { Candidate } from './run.svelte.ts';

const { t } = language;

export const wholeFleet: Fleet = { daemonAt, managed: async () => managedSites.sites };

function replicasOf(site: string): Site['replicas'] {
  const trusted = managedSites.get(site)?.trustedSyncers ?? [];
  return { daemonOf: (node) => daemonAt({ site, node }), trusted };
}

/** The site that the page shows. If a person has chosen one of its syncers, only that one is meant. */
export function shownAsSite(daemon: DaemonClient): Site {
  const isWhole = target !== undefined && target.node === undefined;
  return { name: shownSite(), daemon, replicas: isWhole ? replicasOf(shownSite()) : undefined };
}

export function oneOfMany({ name, isOwn, managed }: FleetSite, method: ControlMethod): Candidate {
  if (isOwn) {
    // Only a manager reaches the other replicas of a site.
    const replicas = { daemonOf: () => undefined };
    return { name, daemon: daemonAt(undefined), replicas, rank: ownRank };
  }
  const { connected = false, role = '' } = managed ?? {};
  const needed = requests[method].role;
  const lacksRole = suffices(role, needed)
    ? undefined
    : new SyncerError('manage.role', { site: name, name: ownSite(), role, needed });
  return {
    name,
    daemon: daemonAt({ site: name }),
    replicas: replicasOf(name),
    rank: rankOf(name, managedSites.sites),
    obstacle: connected ? lacksRole : new SyncerError('manage.away', { site: name }),
  };
}

/** Runs an action at the shown site without a dialog, and notes its result. Returns whether it is done. */
export async function perform<Plan, Result>(
  action: Action<Plan, Result>,
  daemon: DaemonClient,
): Promise<boolean> {
  try {
    const site = shownAsSite(daemon);
    const plan = action.unplanned ?? (await action.plan(site));
    const { report } = await applyAt(action, site, plan, t);
    const text = report.lines.join(' ');
    if (report.isIncomplete === true) toasts.failed(text, '');
    else toasts.done(text, Boolean(report.heldBack?.length));
    return report.isIncomplete !== true;
  } catch (error) {
    noteFailure(error, t);
    return false;
  }
}

/** Runs an action whose effects the page itself shows. Returns `undefined` after an error, which it notes. */
export async function applyShown<Plan, Result>(
  action: Pick<Action<Plan, Result>, 'plan' | 'effects' | 'apply'>,
  daemon: DaemonClient,
  shown: Effects,
): Promise<Result | 'grown' | 'outdated' | undefined> {
  try {
    const site = shownAsSite(daemon);
    const plan = await action.plan(site);
    return exceeds(action.effects?.(plan) ?? [], shown) ? 'grown' : await action.apply(site, plan);
  } catch (error) {
    if (isConflict(error)) return 'outdated';
    noteFailure(error, t);
    return undefined;
  }
}
