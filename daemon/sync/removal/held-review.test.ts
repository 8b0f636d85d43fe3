import { expect, it } from 'vitest';
import type { Incident } from '../../model/incident.ts';
import { because } from '../../model/reason.ts';
import type { InstanceStatus } from '../../model/service.ts';
import type { HeldRemoval } from '../../store/ports.ts';
import { causeOfHeld } from './held-cause.ts';
import { heldCopies, reviewHeld, type HeldSources } from './held-review.ts';

const reason = because('absent', { cluster: 'b' });
const listed = (status: InstanceStatus) => ({ endpoints: ['rest://10.0.0.1:80'], status });

/** Each service has `copies` held copies, and one local instance of this status. */
function sourcesOf(statuses: readonly InstanceStatus[], copies: number): HeldSources {
  const removals: HeldRemoval[] = [];
  const services = statuses.map((status, at) => {
    const ids = Array.from({ length: copies }, (_, index) => `${at}-${index}`);
    const originServiceId = `s${at}`;
    for (const id of ids) {
      removals.push({
        id,
        cluster: 'b',
        originServiceId,
        originInstanceId: id,
        heldSinceMs: 5,
        reason,
        decision: 'waiting',
      });
    }
    return {
      service: { name: `service-${at}`, app: '', version: '1' },
      natives: new Map([['own', listed(status)]]),
      copies: new Map(ids.map((id) => [id, { instance: listed('UP') }])),
    };
  });
  return {
    removals: () => removals,
    servicesOf: () => services,
    copiesOf: () => removals.length,
    answerOf: () => undefined,
    incidents: () => [],
    elsewhere: () => new Map(),
  };
}

it('puts first what would lose its last instance that is up, also among 150,000 copies', () => {
  const statuses = Array.from({ length: 5_000 }, (_, at) => (at === 4_321 ? 'DOWN' : 'UP'));
  const { sites, services } = reviewHeld(sourcesOf(statuses, 30), { cluster: '', text: '' });
  expect(sites).toMatchObject([{ counts: { waiting: 150_000 }, services: 5_000, losing: 1 }]);
  expect(services.slice(0, 2)).toMatchObject([{ name: 'service-4321', leftUp: 0 }, { leftUp: 1 }]);
});

it('knows whether one copy is the last', () => {
  const copies = heldCopies(sourcesOf(['DOWN', 'UP'], 1), {
    cluster: '',
    text: '',
    originServiceId: '',
  });
  expect(copies.map(({ isLast }) => isLast)).toEqual([true, false]);
});

it.each([
  ['silent', 'b', 990_000, 'silent'],
  ['away', 'b', 990_000, 'stopped'],
  ['origin', 'b', 990_000, 'registry-away'],
  ['origin', 'c', 990_000, 'unknown'],
  ['origin', 'b', 500_000, 'unknown'],
] as const)('takes an incident %s of %s until %d for the cause %s', (kind, site, toMs, cause) => {
  const incident: Incident = {
    id: 1,
    kind,
    cluster: site,
    fromMs: 1,
    toMs,
    times: 1,
    reason,
    counters: {},
  };
  expect(causeOfHeld('b', 1_000_000, [incident]).cause).toBe(cause);
});
