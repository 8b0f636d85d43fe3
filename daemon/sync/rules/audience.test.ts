import { expect, it } from 'vitest';
import { admits, audienceOf, isWithin, offeredToOf, withSuccessions } from './audience.ts';
import { revokeCalls, routeCalls } from './call-edits.ts';

const allBut = (...except: string[]) => offeredToOf({ except });

it('leaves out the sites of `except`, and still admits sites that join later', () => {
  expect(['wuxi', 'wuxi-2', 'new'].map((site) => admits(allBut('wuxi'), site))).toEqual([
    false,
    true,
    true,
  ]);
  const partners = offeredToOf({ to: ['partner-*'], except: ['partner-b'] });
  expect(['partner-a', 'partner-b', 'wuxi'].filter((site) => admits(partners, site))).toEqual([
    'partner-a',
  ]);
  expect(audienceOf(allBut('wuxi'))).toEqual({ to: undefined, except: ['wuxi'] });
});

it('knows when a new leader would offer a service to more sites than the former one', () => {
  expect(isWithin(allBut('a', 'b'), allBut('a'))).toBe(true);
  expect(isWithin(['b'], allBut('a'))).toBe(true);
  expect(isWithin(['*'], allBut('a'))).toBe(false);
  expect(isWithin(undefined, allBut('a'))).toBe(false);
  expect(isWithin(allBut('a'), ['b'])).toBe(false);
});

const moved = { predecessors: ['old'], isProven: true };
const renamed = { ...moved, renamedFrom: ['old'] };
const rekeyed = { ...renamed, hasNewKey: true };

it.each([
  [{ to: ['old'] }, [false, true, false]],
  [{ to: ['new'] }, [true, true, false]],
  [{ to: ['o*'] }, [false, true, true]],
  [{ to: ['n*'] }, [false, true, true]],
  [{ to: ['other'] }, [false, false, false]],
  [{ except: ['old'] }, [false, false, false]],
  [{ except: ['other'] }, [true, true, true]],
  [{ to: ['old'], except: ['new'] }, [false, false, false]],
])('%j admits a site after a move, a rename and a new key: %j', (rule, wanted) => {
  const admitted = [moved, renamed, rekeyed].map((succession) => {
    const successions = new Map([['new', succession]]);
    const list = withSuccessions(offeredToOf(rule), successions);
    // The offer for a site applies it again to the list in each record.
    expect(withSuccessions(list, successions)).toEqual(list);
    return admits(list, 'new');
  });
  expect(admitted).toEqual(wanted);
});

it('calls with a renamed site end although the rules have its former name', () => {
  const rules = {
    export: [{ match: {}, action: 'include', calls: ['old', 'other'] }],
    import: [{ match: { cluster: 'old' }, action: 'include', via: 'pool' }],
    absence: { kind: 'keep' },
    moves: { successions: new Map([['new', renamed]]) },
  } as const;
  expect(revokeCalls(rules, 'new', ['new', 'other']).after.export).toMatchObject([
    { calls: ['other'] },
  ]);
  expect(routeCalls(rules, 'new', undefined).after.import).toEqual([]);
});
