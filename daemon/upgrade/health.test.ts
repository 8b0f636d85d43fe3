import { expect, it } from 'vitest';
import { VirtualClock } from '../support/virtual-clock.fixture.ts';
import { examinedSite, type SiteFacts } from './health.fixture.ts';
import { compareWith, measureHealth, partsOfProgram } from './health.ts';

/** Returns a function that changes the site after its restart, and says what is worse. */
async function onTrial(before: Partial<SiteFacts>, recorded: object = {}) {
  const clock = new VirtualClock();
  const { facts, examined } = examinedSite(before);
  const health = { ...(await measureHealth(examined, partsOfProgram)), ...recorded };
  const regressionsAt = compareWith(health, partsOfProgram, clock);
  return async (now: Partial<SiteFacts>, afterSeconds = 0) => {
    Object.assign(facts, now);
    await clock.advanceAsync(afterSeconds * 1_000);
    const found = await regressionsAt(examined);
    return found ? [...(found.registry ? ['registry'] : []), ...found.sites, ...found.errors] : [];
  };
}

it.each<[string, Partial<SiteFacts>, Partial<SiteFacts>, string[]]>([
  ['nothing has changed', {}, {}, []],
  ['it no longer reads', {}, { registry: 'unreachable' }, ['registry', 'writes-refused']],
  ['it no longer writes', {}, { writes: 'fails' }, ['writes-refused']],
  ['its writes are now refused', {}, { writes: 'refused' }, ['writes-refused']],
  ['it never might write', { writes: 'refused' }, {}, []],
  ['its registry was down', { registry: 'unreachable' }, {}, []],
  ['its registry waits for applications', {}, { registry: 'waiting-for-owners' }, []],
  ['it has a new error', {}, { errors: ['store-trouble'] }, ['store-trouble']],
  ['it had that error', { errors: ['store-trouble'] }, {}, []],
  ['the error is about another site', {}, { errors: ['peer-too-large', 'join-timeout'] }, []],
  ['it has become a workstation', { connected: ['a'] }, { registry: 'none', connected: [] }, []],
])('finds the regressions if %s', async (_name, before, now, found) => {
  expect(await (await onTrial(before))(now)).toEqual(found);
});

it.each<[Partial<SiteFacts>, string[]]>([
  [{ writes: 'fails' }, ['writes-refused']],
  [{ writes: 'refused', copies: 1 }, ['writes-refused']],
  [{ writes: 'refused' }, []],
])('after version 0.5.0, which records no write, finds in %j: %j', async (now, found) => {
  expect(await (await onTrial({}, { writesRegistry: undefined }))(now)).toEqual(found);
});

const pool = { connected: ['a', 'b'], members: { a: 'alive', b: 'alive', ops: 'alive' } };
const without = (...dead: string[]) => ({
  connected: pool.connected.filter((one) => !dead.includes(one)),
  members: { ...pool.members, ...Object.fromEntries(dead.map((one) => [one, 'failed'])) },
});

it('holds a lost site against it for as long as the pool has that site', async () => {
  expect(await (await onTrial(pool))({ connected: ['b'] }, 100)).toEqual(['a']);
});

it('does not hold a site against it that has come back and then failed, or has stopped', async () => {
  const worse = await onTrial(pool);
  expect([await worse({}), await worse(without('a', 'b', 'ops'))]).toEqual([[], []]);
  const stopped = { connected: ['b'], members: { ...pool.members, a: 'left' } };
  expect(await (await onTrial(pool))(stopped)).toEqual([]);
});

it('believes the pool that a site has failed during the restart, but not itself alone', async () => {
  const worse = await onTrial(pool);
  expect([await worse(without('a')), await worse({}, 30)]).toEqual([['a'], []]);
  expect(await (await onTrial(pool))(without('a', 'b', 'ops'), 100)).toEqual(['a', 'b']);
});

it('takes the loss of all its edges for its own fault', async () => {
  const hub = { ...pool, edges: ['a', 'b'] };
  expect(await (await onTrial(hub))(without('a', 'b'), 100)).toEqual(['a', 'b']);
  expect(await (await onTrial(hub))(without('a'), 100)).toEqual([]);
});
