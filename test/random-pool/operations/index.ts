// All operations, and how a step finds its place in the model.

import { pairsOf, situationsAt } from '../coverage.ts';
import type { Step } from '../history.ts';
import { hasReplicas, isRunning, recover, siteOf, type Model, type Site } from '../model/model.ts';
import { applications } from './applications.ts';
import { calls } from './calls.ts';
import { decisions } from './decisions.ts';
import { faults } from './faults.ts';
import { lockouts } from './lockouts.ts';
import { machines } from './machines.ts';
import { maintenance } from './maintenance.ts';
import { management } from './management.ts';
import { membership } from './membership.ts';
import { moves } from './moves.ts';
import type { Choice, Operation, Operations, Place, Target } from './operation.ts';
import { replicas } from './replicas.ts';
import { rules } from './rules.ts';
import { settings } from './settings.ts';
import { upgrades } from './upgrades.ts';
import { wrongRegistry } from './wrong-registry.ts';

export const groups = [
  applications,
  decisions,
  rules,
  settings,
  wrongRegistry,
  calls,
  membership,
  management,
  machines,
  lockouts,
  maintenance,
  upgrades,
  replicas,
  moves,
  faults,
];
export const operations: Operations = Object.assign({}, ...groups);

/** The step that is no operation: the checks, the end of all faults, and the product's advice. Every history ends so. */
export const recovery = 'recover';

export function placeOf(model: Model, site: Site, atFollower = false): Place | undefined {
  const running = site.machines.filter(isRunning);
  const leader = running.find(({ name }) => name === site.leader) ?? running[0] ?? site.machines[0];
  const machine = atFollower && hasReplicas(site) ? running.find((one) => one !== leader) : leader;
  return machine && { model, site, machine };
}

export function choicesAt(operation: Operation, place: Place): readonly Choice[] {
  if (operation.needsNoDaemon !== true && !isRunning(place.machine)) return [];
  return operation.choices?.(place) ?? [{}];
}

/** Returns `undefined` if the step is not possible, because one before it was refused, or dropped by shrinking. */
export function targetOf(model: Model, step: Step): Target | undefined {
  const place = placeOf(model, siteOf(model, step.at), step.atFollower);
  const isMeant = ({ other, value }: Choice): boolean =>
    other === step.other && value === step.value;
  if (place === undefined || !choicesAt(operations[step.do]!, place).some(isMeant))
    return undefined;
  return { ...place, other: siteOf(model, step.other ?? step.at), value: step.value ?? '' };
}

/** Plays a step in the model alone. Returns its pairs, or `undefined` if it is not possible. */
export function play(model: Model, step: Step, isCertain = true): readonly string[] | undefined {
  if (step.do === recovery) {
    recover(model);
    return [];
  }
  const target = targetOf(model, step);
  if (target === undefined) return undefined;
  const pairs = pairsOf(step.do, situationsAt(target));
  const operation = operations[step.do]!;
  if (operation.mustBeRefused?.(target) === true) return pairs;
  for (let left = operation.rounds?.(target) ?? 1; left > 0; left -= 1)
    operation.apply?.(target, isCertain);
  return pairs;
}
