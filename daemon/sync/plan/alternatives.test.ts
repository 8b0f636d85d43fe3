import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Service } from '../../model/service.ts';
import { defaultKey } from '../../registry/codec/service-ids.ts';
import { canaryService } from '../measure/canary.ts';
import { Alternatives } from './alternatives.ts';

const services = ['one', 'two'].flatMap((app) =>
  ['2.0.0', '3.0.0', defaultKey.version].map((version) => ({ ...canaryService, app, version })),
);
const keyOf = ({ app, version }: Service) => `${app}|${version}`;
const stages = ['registered', 'wanted', 'paused'] as const;

/** Each service has one copy, which is down or has reached a stage, or it has none. */
function siteOf(kind: string) {
  const states = new Map<string, string>();
  const copies = (key: string) =>
    new Map(states.get(key) === 'registered' ? [[key, registered]] : []);
  const registered = { instance: { status: 'UP' } };
  const alternatives = new Alternatives(
    {
      view: { byKey: (key) => ({ natives: new Map(), copies: copies(key) }) as never },
      peers: { isPaused: (site) => site === 'paused' },
      moves: { isLost: () => false },
    },
    kind,
  );
  const set = (service: Service, state: string) => {
    const keyText = keyOf(service);
    const copy = {
      copyId: keyText,
      status: state === 'down' ? 'DOWN' : 'UP',
      endpoints: ['rest://10.0.0.1:80'],
      source: {},
      contribution: { service, peer: { cluster: state } },
    };
    if (state === 'none') states.delete(keyText);
    else states.set(keyText, state);
    const desired = { instances: state === 'none' ? [] : [copy], leftOut: [] };
    return alternatives.planned({ keyText, desired, unwanted: [] } as never, false);
  };
  const betterFor = (service: Service) =>
    stages.map(alternatives.betterFor(keyOf(service), service, []));
  return { alternatives, states, set, betterFor };
}

it.each(['servicecenter', 'eureka'])(
  'asks for a new plan of each service whose alternative has changed: %s',
  (kind) => {
    const step = fc.tuple(fc.constantFrom(...services), fc.constantFrom(...stages, 'down', 'none'));
    const property = fc.property(fc.array(step, { minLength: 30, maxLength: 60 }), (steps) => {
      const { alternatives, states, set, betterFor } = siteOf(kind);
      for (const [service, state] of steps) {
        const others = services.filter((each) => each !== service && states.has(keyOf(each)));
        const before = others.map((each) => betterFor(each).join());
        const again = set(service, state);
        const changed = others.filter((each, index) => betterFor(each).join() !== before[index]);
        expect(again).toEqual(expect.arrayContaining(changed.map(keyOf)));
        const contested = [...states.keys()].filter((key) => alternatives.around(key).length > 1);
        expect(alternatives.contested).toEqual(new Set(contested));
      }
    });
    fc.assert(property);
  },
);

it('asks for no new plan of other versions while two of them work', () => {
  const { set } = siteOf('servicecenter');
  const versions = ['2.0.0', '3.0.0', '4.0.0'].map((version) => ({ ...canaryService, version }));
  expect(versions.map((service) => set(service, 'registered').length)).toEqual([0, 1, 0]);
});
