// Whether the copy of an instance is called through the pool, and whether those calls work.

import { agreed, any, barriersBetween, granted, names, opposite } from './expectation.ts';
import {
  isEdge,
  isMember,
  registriesOf,
  relaysBetween,
  siteOf,
  type Answer,
  type Consent,
  type Instance,
  type Model,
  type Site,
} from './model.ts';

export interface CallExpectation {
  /** Whether the copy has an address of the importing syncer. */
  readonly requested: Answer;
  /** Whether the rules of both sites allow calls, and neither is expelled. */
  readonly permitted: Answer;
  /** Whether calls work while there is no fault. */
  readonly working: Answer;
}

const all = (...answers: Answer[]): Answer => opposite[any(answers.map((one) => opposite[one]))];

export function callsOf(model: Model, instance: Instance, registry: string): CallExpectation {
  const site = model.sites.find((one) => registriesOf(one).includes(registry));
  if (site === undefined) return { requested: 'maybe', permitted: 'maybe', working: 'maybe' };
  const { service, registry: home } = instance;
  const origin = siteOf(model, instance.site);
  const barriers = barriersBetween(origin, site, instance, registry);
  const requested = agreed(
    site.decisions.map((one) => covers(one.requested, service, home, origin)),
  );
  const permitted = all(
    requested,
    agreed(
      origin.decisions.map((one) =>
        granted(covers(one.allowed, service, registry, site), origin, site),
      ),
    ),
    opposite[any([barriers['export-rule'], barriers['import-rule'], barriers.membership])],
  );
  const isCurrent =
    instance.state === 'running' &&
    any([barriers.pause, barriers['export-pause'], barriers.withdrawal]) === 'no';
  const working = all(permitted, pathBetween(model, origin, site), isCurrent ? 'yes' : 'maybe');
  return { requested, permitted, working };
}

/** Whether one of the consents is for this service, and for the site `named` under this name. */
export function covers(
  consents: readonly Consent[],
  service: string,
  name: string,
  named: Site,
): Answer {
  const fitting = consents.filter((one) => (one.service ?? service) === service);
  return names(
    fitting.map(({ site }) => site),
    name,
    named,
  );
}

function pathBetween(model: Model, one: Site, other: Site): Answer {
  if (!isEdge(one) || !isEdge(other)) return 'yes';
  const relays = relaysBetween(model, one, other).map((relay) =>
    isMember(relay) ? relay.relaysCalls : 'maybe',
  );
  return agreed(relays);
}
