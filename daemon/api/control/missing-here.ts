// What the registry here has lost. After the wait for applications, only the sites that hold the removals still know.

import type { MissingHere, MissingService } from '../../../proto/gen/syncer/control/v1/held.ts';
import { maxHeldServices } from '../../model/import-report.ts';
import type { HeldSources } from '../../sync/removal/held-review.ts';
import type { ExportStatus } from './ports.ts';

type ExportStreams = readonly Pick<ExportStatus, 'state' | 'report'>[];

export function missingHere(
  site: string,
  sources: HeldSources,
  streams: ExportStreams,
): MissingHere | undefined {
  const { instances, services } = sources.awaited?.() ?? heldElsewhere(site, sources, streams);
  if (instances === 0) return undefined;
  const sorted = services.toSorted(
    (a, b) =>
      Math.sign(a.listed) - Math.sign(b.listed) ||
      b.missing - a.missing ||
      a.name.localeCompare(b.name),
  );
  return { instances, services: sorted.slice(0, maxHeldServices) };
}

function heldElsewhere(site: string, sources: HeldSources, streams: ExportStreams): MissingHere {
  // The sites may have their own names for a service, so the list is that of the one that holds most.
  let services: MissingService[] = [];
  for (const { state, report } of streams) {
    const told = (state === 'connected' ? (report?.held?.services ?? []) : [])
      .filter(({ cluster }) => cluster === site)
      .map(({ name, copies, listed }) => ({ name, missing: copies, listed }));
    if (totalOf(told) > totalOf(services)) services = told;
  }
  const counts = Array.from(sources.elsewhere().values(), (held) => held?.[site] ?? 0);
  return { instances: Math.max(totalOf(services), ...counts), services };
}

function totalOf(services: readonly MissingService[]): number {
  return services.reduce((sum, { missing }) => sum + missing, 0);
}
