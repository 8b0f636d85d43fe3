// A renamed service is among the losses and the gains of a plan, as scripts expect it. People read it as one change.

import type { ServiceChanges, SiteEffect } from '../gen/syncer/control/v1/rules.ts';

export function withoutRenames(
  effect: SiteEffect,
  kind: 'losses' | 'gains',
): ServiceChanges | undefined {
  const { [kind]: changed, renames } = effect;
  if (changed === undefined || renames === undefined) return changed;
  return {
    services: changed.services.filter(({ otherTitle }) => otherTitle === undefined),
    serviceCount: changed.serviceCount - renames.serviceCount,
    instanceCount: changed.instanceCount - renames.instanceCount,
  };
}

export function renamedServices({
  losses,
}: SiteEffect): readonly Readonly<Record<'name' | 'before' | 'after', string>>[] {
  return (losses?.services ?? []).flatMap(({ name, title, otherTitle }) =>
    otherTitle === undefined ? [] : { name, before: title, after: otherTitle },
  );
}
