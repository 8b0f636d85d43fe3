// The matrix, the list of services, `why` and `explain` say the same of a service.

import { expect, it } from 'vitest';
import { fixtureBackend } from '../../daemon/api/control/backend.fixture.ts';
import { explain } from '../../daemon/api/control/explain.ts';
import { listServices } from '../../daemon/api/control/services/service-list.ts';
import { serviceMatrix } from '../../daemon/api/control/services/service-matrix.ts';
import { presenceOf } from '../../daemon/api/control/services/service-state.ts';
import { why } from '../../daemon/api/control/why.ts';
import { defaultGuardLimits, defaultRules } from '../../daemon/model/rules.ts';
import { serviceKeyText } from '../../daemon/model/service.ts';
import type { ProbeResult } from '../../daemon/sync/peers/prober.ts';
import { finish } from '../../daemon/support/steps.ts';
import type { Text } from '../../proto/gen/syncer/control/v1/control.ts';
import { renderText, timeOfDay } from '../../proto/status/health.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { Application } from './application.ts';
import { service, setUp } from './one-engine.ts';

/** A site with `count` copies of `orders` from `b`. It opens no connection: `network` answers. */
async function site(count: number) {
  const network = { asked: [] as string[], answer: (_host: string): ProbeResult => 'open' };
  const world = setUp(undefined, undefined, undefined, async ({ host }) => {
    network.asked.push(host);
    return network.answer(host);
  });
  const { clock } = world;
  const engine = await world.start();
  world.snapshot(engine, count);
  await clock.advanceAsync(2_000);
  const backend = {
    ...fixtureBackend('/tmp', { engine }),
    clock,
    audit: { read: async () => [] },
    exportStatuses: () => [],
  } as unknown as ReturnType<typeof fixtureBackend>;
  const say = (text: Text | undefined) => renderText(text!, createTranslator('en'), clock.nowMs());
  const matrix = (id = '') => {
    const request = { offset: 0, limit: 0, text: '', app: '', site: '', view: '', id };
    return serviceMatrix(presenceOf(backend), [], request);
  };
  const matrixRow = (id = '') => matrix(id).rows[0]!;
  const attention = () => matrix().views.attention;
  const lines = async (subject = 'orders') =>
    (await why(backend, subject)).sites.map(({ cluster, text }) => `${cluster} ${say(text)}`);
  /** Asks `why`, and fails if another view differs. */
  const ask = async (subject = 'orders') => {
    const { state, code, sentence, action, probe } = await why(backend, subject);
    await clock.advanceAsync(200);
    const { health, instances, up, kept, id } = matrixRow();
    const request = { text: '', cluster: '', page: undefined };
    const [listed] = finish(listServices(engine, presenceOf(backend), request)).rows;
    expect(listed?.found).toEqual({ health, instances, up, kept });
    expect(state).toEqual({ health, instances, up, kept });
    expect(say((await explain(backend, { subject })).verdict[0])).toBe(say(sentence));
    const sources = matrixRow(id).cells.a?.sources.map((one) => `${one.instances} ${one.kind}`);
    const words = { sentence: say(sentence), probe: probe && say(probe.text) };
    return { health, code, command: action?.command, sources, ...words };
  };
  const runHere = async (endpoint: string): Promise<void> => {
    const { registry } = world;
    new Application({ clock, registry, site: 0, service, instanceId: 'own', endpoint }).start();
    await clock.advanceAsync(3_000);
  };
  return { ...world, engine, backend, network, ask, say, runHere, matrixRow, attention, lines };
}

it('tries the address first, and says at once that nothing listens', async () => {
  const { ask, network } = await site(1);
  expect(await ask()).toMatchObject({
    health: 'well',
    code: 'here',
    probe: 'The syncer tried 10.0.0.0:80 just now: it accepted the connection.',
  });
  network.answer = () => 'refused';
  expect(await ask()).toMatchObject({
    health: 'unreachable',
    sentence: 'shop/orders 1.0.0 of b cannot be called from here: 10.0.0.0:80 refuses connections.',
  });
  network.answer = () => 'open';
  expect(await ask()).toMatchObject({ health: 'well', code: 'here' });
});

it('tries the one address that it is asked about, among many, and withholds no copy for that', async () => {
  const { backend, network, clock, copies } = await site(50);
  network.answer = (host) => (host === '10.0.0.49' ? 'silent' : 'open');
  network.asked.length = 0;
  for (let times = 0; times < 10; times++) {
    expect((await why(backend, '10.0.0.49:80')).code).toBe('unreachable');
  }
  expect(new Set(network.asked)).toEqual(new Set(['10.0.0.49']));
  network.answer = () => 'open';
  await clock.advanceAsync(200);
  expect(copies()).toBe(50);
});

it('connects neither for a repeated question nor to an address that no instance has', async () => {
  const { backend, network } = await site(1);
  await why(backend, 'orders');
  network.asked.length = 0;
  expect((await why(backend, 'orders', { repeated: true })).probe?.result).toBe('open');
  await why(backend, '10.0.0.0:22');
  await why(backend, '10.7.7.7:80');
  await explain(backend, { subject: 'orders', withoutVerdict: true });
  expect(network.asked).toEqual([]);
});

it.each([
  ['refused', 'unreachable'],
  ['silent', 'here'],
] as const)('takes an instance of this site that is %s for %s', async (result, code) => {
  const { backend, network, runHere } = await site(0);
  await runHere('rest://10.1.0.1:80');
  network.answer = () => result;
  expect(await why(backend, 'orders')).toMatchObject({ code, probe: { result } });
});

it('says why a service counts as well although its instance here refuses connections', async () => {
  const { ask, network, runHere } = await site(0);
  await runHere('rest://10.1.0.1:80');
  network.answer = () => 'refused';
  expect(await ask()).toMatchObject({
    health: 'well',
    sentence: expect.stringMatching(/counts as UP, because the registry lists it so, .* refuses/),
  });
});

it('names held removals beside a working instance, and leads to them', async () => {
  const { ask, snapshot, engine, clock } = await site(10);
  snapshot(engine, 1, 'e2');
  await clock.advanceAsync(5_000);
  expect(await ask()).toMatchObject({
    health: 'doubtful',
    sources: ['1 copies', '9 kept'],
    sentence: expect.stringMatching(/^b no longer lists 9 instances .+ still get them\./),
    command: 'syncer held list --site b',
  });
  await Promise.all([engine.approve({ all: true }), clock.advanceAsync(5_000)]);
  expect(await ask()).toMatchObject({ health: 'well', code: 'here', sources: ['1 copies'] });
});

it('names the loss first also after a person has kept the copies', async () => {
  const { ask, snapshot, engine, clock } = await site(10);
  snapshot(engine, 1, 'e2');
  await clock.advanceAsync(5_000);
  await Promise.all([engine.keep({ all: true }, undefined), clock.advanceAsync(1_000)]);
  expect(await ask()).toMatchObject({
    health: 'kept',
    sources: ['1 copies', '9 held-kept'],
    sentence: expect.stringMatching(/^b no longer lists 9 instances.+until b lists them again/),
  });
});

it('asks for no decision and no attention while a person keeps the copies, and again afterwards', async () => {
  const { ask, snapshot, beat, engine, clock, lines, attention } = await site(10);
  snapshot(engine, 0, 'e2');
  await clock.advanceAsync(5_000);
  expect([(await ask()).health, attention()]).toEqual(['unknown', 1]);
  const untilMs = clock.nowMs() + 8_000;
  await Promise.all([engine.keep({ all: true }, untilMs), clock.advanceAsync(1_000)]);
  const until = timeOfDay(untilMs, createTranslator('en'), clock.nowMs());
  expect(await ask()).toMatchObject({
    health: 'kept',
    code: 'held',
    sentence: expect.stringContaining(`An operator keeps the copies until ${until}.`),
    command: 'syncer instances orders',
  });
  expect(await lines()).toContain('b offers none; an operator keeps 10 here');
  expect(attention()).toBe(0);
  await clock.advanceAsync(8_000);
  beat(engine, 'e2');
  expect(await ask()).toMatchObject({ health: 'unknown', command: 'syncer held list --site b' });
  expect(attention()).toBe(1);
});

it('says that a pause holds an approved removal back', async () => {
  const { ask, snapshot, engine, clock, lines } = await site(10);
  snapshot(engine, 0, 'e2');
  await clock.advanceAsync(5_000);
  engine.pause('b');
  await Promise.all([engine.approve({ all: true }), clock.advanceAsync(2_000)]);
  expect(await ask()).toMatchObject({
    code: 'paused',
    sources: ['10 held-approved'],
    sentence: expect.stringContaining(
      'is approved, but waits while synchronisation with b is paused',
    ),
    command: 'syncer resume b',
  });
  expect(await lines()).toContain('b offers none; 10 approved removals are not carried out yet');
});

it('counts the whole service at each site, also if it is asked about one instance', async () => {
  const { lines, runHere } = await site(2);
  await runHere('rest://10.1.0.1:80');
  for (const subject of ['orders', '10.0.0.1:80', 'orders at 10.0.0.1', 'instance-1']) {
    expect(await lines(subject)).toEqual([
      'a 1 instance of its own, 1 UP',
      'b offers 2 instances, 2 UP',
    ]);
  }
});

it('names what a rule with `reserve` leaves out as a fallback', async () => {
  const { ask, lines, runHere, engine, clock, matrixRow } = await site(2);
  await runHere('rest://10.1.0.1:80');
  const rule = { match: {}, action: 'include', reserve: 1 } as const;
  engine.setRules({ ...defaultRules, import: [rule] }, defaultGuardLimits);
  await clock.advanceAsync(8_000);
  expect((await ask()).sources).toEqual(['0 left-out-fallback']);
  expect(matrixRow().cells.a).toMatchObject({ kind: 'home', hasFallback: true });
  expect(matrixRow(matrixRow().id).rules?.decisions).toContainEqual(
    expect.objectContaining({ direction: 'import', allowed: ['b'], denied: [] }),
  );
  expect(await lines()).toContain('b offers 2 instances, 2 UP; only a fallback here');
});

it('names the loss of another registry beside a working instance here', async () => {
  const { ask, engine, clock, runHere } = await site(3);
  await runHere('rest://10.1.0.1:80');
  engine.peer('b').heartbeat({
    position: { epoch: 'e', revision: 100 },
    health: { state: 'unknown', reason: 'suspicious-loss: 6 instances are missing' },
    clockOffsetMs: 0,
    roundTripMs: 1,
    provenEqual: true,
    receivedAtMs: clock.nowMs(),
  });
  await clock.advanceAsync(500);
  expect(await ask()).toMatchObject({
    health: 'doubtful',
    sentence: expect.stringContaining('the registry of b may have lost data'),
  });
});

it('does not say that a copy is about to be removed while a pause keeps it', async () => {
  const { ask, engine, clock } = await site(1);
  engine.pause('b');
  const rule = { match: {}, action: 'exclude' } as const;
  engine.setRules({ ...defaultRules, import: [rule] }, defaultGuardLimits);
  await clock.advanceAsync(2_000);
  expect((await ask()).sentence).toMatch(/paused.+consumers here still get shop\/orders/);
});

it('names a pause beside a working instance, if callers still get its copies', async () => {
  const { ask, engine, clock, runHere, snapshot } = await site(2);
  await runHere('rest://10.1.0.1:80');
  engine.pause('b');
  snapshot(engine, 3, 'e2');
  await clock.advanceAsync(2_000);
  expect((await ask()).sentence).not.toContain('paused');
  const rule = { match: {}, action: 'exclude' } as const;
  engine.setRules({ ...defaultRules, import: [rule] }, defaultGuardLimits);
  await clock.advanceAsync(2_000);
  expect(await ask()).toMatchObject({
    code: 'here',
    sentence: expect.stringMatching(/here and UP.+paused.+consumers here still get shop\/orders/),
  });
});

it.each([
  ['cart cannot reach orders', 'here'],
  ['Why can’t I reach “orders”?', 'here'],
  ['cannot call shop/orders from cart', 'here'],
  ['cart无法访问orders', 'here'],
  ['cart 调用不了 10.0.0.0:80', 'here'],
  ['why is orders down', 'here'],
  ['orders at 10.0.0.0', 'here'],
  ['orders cannot reach ordres', 'near-name'],
  ['orders gives errors since noon', 'unclear'],
  ['orders orders', 'unclear'],
  ['orders staging', 'other-environment'],
])('reads “%s”', async (subject, expected) => {
  const { code, sites } = await why((await site(1)).backend, subject);
  expect([code, sites.length > 0]).toEqual([expected, ['here', 'near-name'].includes(expected)]);
});

it.each([
  ['shop/orders', 1],
  ['bank/orders', 0],
])('looks up %s', async (name, hits) => {
  expect([...(await site(1)).engine.lookupOffered('b', name, undefined)]).toHaveLength(hits);
});

it('explains whatever why understands', async () => {
  const { backend, engine, runHere, say, clock } = await site(1);
  const stepsOf = async (subject: string) => {
    const { found, steps } = await explain(backend, { subject });
    return [found, ...steps.map(({ code }) => code)];
  };
  for (const subject of ['instance-0', '10.0.0.0:80']) {
    expect(await stepsOf(subject)).toEqual(['instance', 'received', 'import', 'in-sync', 'lease']);
  }
  const { serviceId } = engine.services()[0]!;
  for (const subject of [
    'orders',
    'shop/orders 1.0.0',
    'shop',
    serviceKeyText(service),
    serviceId,
  ]) {
    expect(await stepsOf(subject)).toEqual(expect.arrayContaining(['service', 'made', 'import']));
  }
  expect(await stepsOf('nobody')).toEqual(['nothing']);

  await runHere('rest://10.1.0.1:80');
  for (const [audience, expected] of [
    [{}, 'offered to other sites'],
    [{ to: ['c'] }, 'the rule “bank” offers it only to c'],
    [{ except: ['c'] }, 'the rule “bank” offers it to all sites except c'],
  ] as const) {
    const rule = { name: 'bank', match: {}, action: 'include', ...audience } as const;
    engine.setRules({ ...defaultRules, export: [rule] }, defaultGuardLimits);
    await clock.advanceAsync(1_000);
    const { steps } = await explain(backend, { subject: 'own' });
    expect(steps.map(({ text }) => say(text))).toContain(expected);
  }
});
