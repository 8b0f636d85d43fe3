// What a person is told before and after the decision about held removals.

import { expect, it } from 'vitest';
import { encodeService } from '../../daemon/model/record-codec.ts';
import type { ExportHealth } from '../../daemon/model/records.ts';
import type { InstanceStatus } from '../../daemon/model/service.ts';
import { incidentText } from '../../daemon/sync/history/incident-text.ts';
import type { Connect } from '../../daemon/sync/peers/prober.ts';
import { heldCopies, idsOfGroup, reviewHeld } from '../../daemon/sync/removal/held-review.ts';
import { answerText, causeText } from '../../proto/control/held-facts.ts';
import { renderSentence, renderText } from '../../proto/status/health.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { instanceRecord, record, service, setUp } from './one-engine.ts';

const english = createTranslator('en');
const all = { cluster: '', text: '' };

async function withCopies(count: number, connect?: Connect) {
  const world = setUp(undefined, undefined, undefined, connect);
  const engine = await world.start();
  const { clock } = world;
  world.snapshot(engine, count);
  await clock.advanceAsync(3_000);
  const timeless = (text: string): string => text.replaceAll(/\d\d:\d\d:\d\d/g, 'T');
  return {
    ...world,
    engine,
    review: (text = '') => reviewHeld(engine.heldSources, { ...all, text }),
    say: (text: Parameters<typeof renderText>[0]) =>
      timeless(renderText(text, english, clock.nowMs())),
    stories: () =>
      engine.incidents.map((one) =>
        timeless(renderSentence(incidentText(one), english, clock.nowMs())),
      ),
    async report(health: ExportHealth, site = 'b') {
      const sink = engine.peer(site);
      sink.setStreamState('connected', '');
      const unmeasured = { clockOffsetMs: undefined, roundTripMs: undefined, provenEqual: false };
      sink.heartbeat({
        position: { epoch: 'e', revision: 100 },
        health,
        ...unmeasured,
        receivedAtMs: clock.nowMs(),
      });
      await clock.advanceAsync(6_000);
    },
    async [Symbol.asyncDispose]() {
      void engine.stop(0);
      await clock.advanceAsync(1_000);
    },
  };
}

it('names cause, consequence and other sites, and tells the approval as one', async () => {
  let hasFailed = false;
  await using site = await withCopies(100, async ({ host }) =>
    host === '10.0.0.7' || !hasFailed ? 'open' : 'silent',
  );
  const { engine, clock, review, say } = site;
  await site.report({ state: 'unknown', reason: 'unreachable: no answer' });
  await site.report({ state: 'unknown', reason: 'suspicious-loss: it is empty' });
  hasFailed = true;
  site.snapshot(engine, 0, 'f');
  await site.report({ state: 'healthy', reason: '', held: { b: 100 } }, 'c');
  await site.report({ state: 'healthy', reason: '' }, 'old');
  await clock.advanceAsync(15_000);

  const { sites, services, elsewhere, unknownAt } = review();
  expect(say(causeText(sites[0]!))).toBe(
    'The registry of b was down from T to T, and came back without these instances. It now lists no instance.',
  );
  expect(say(answerText(sites[0]!))).toBe('1 of the 100 addresses still answers.');
  expect(sites).toMatchObject([{ losing: 1, services: 1 }]);
  expect(services).toMatchObject([{ name: 'orders', leftUp: 0, counts: { waiting: 100 } }]);
  expect([elsewhere, unknownAt]).toEqual([
    [{ site: 'c', cluster: 'b', waiting: 100 }],
    ['b', 'old'],
  ]);
  expect(engine.exportSource.health.held).toEqual({ b: 100 });
  expect([review('10.0.0.99:').total, review('10.9.').total]).toEqual([1, 0]);

  const group = { cluster: 'b', originServiceIds: [], heldUntilMs: sites[0]!.lastHeldMs };
  expect(idsOfGroup(engine.heldSources, { ...group, heldUntilMs: group.heldUntilMs - 1 })).toEqual(
    [],
  );
  await engine.approve({ ids: idsOfGroup(engine.heldSources, group) });
  await clock.advanceAsync(10_000);
  expect([site.copies(), engine.exportSource.health.held]).toEqual([0, {}]);
  expect(review()).toMatchObject({ sites: [], elsewhere });
  expect(site.stories().filter((story) => story.includes('removed'))).toEqual([
    expect.stringMatching(
      /^100 removals from b held from T to T; 100 approved by an operator; 100 copies removed/,
    ),
  ]);
  engine.peer('c').setStreamState('silent', '');
  expect(review()).toMatchObject({ elsewhere: [], unknownAt: ['b', 'c', 'old'] });
});

it('says what is unknown, counts kept copies as staying, and asks again when a keep has ended', async () => {
  await using site = await withCopies(40);
  const { engine, clock, review, say } = site;
  site.snapshot(engine, 0, 'f');
  await clock.advanceAsync(10_000);
  expect(say(causeText(review().sites[0]!))).toContain('The cause is unknown.');
  expect(say(answerText(review().sites[0]!))).toContain('is unknown');

  const [copy] = heldCopies(engine.heldSources, { ...all, originServiceId: 's' });
  expect(copy).toMatchObject({ answer: 'unknown', isLast: false, endpoint: 'rest://10.0.0.0:80' });
  await engine.keep({ ids: [copy!.id] }, undefined);
  expect(review().services).toMatchObject([{ leftUp: 1, counts: { waiting: 39, kept: 1 } }]);
  await engine.keep({ all: true }, clock.nowMs() + 600_000);
  await clock.advanceAsync(10_000);
  const open = () => engine.incidents.filter(({ toMs }) => toMs === undefined);
  expect([engine.status().peers[0]?.held, open()]).toEqual([0, []]);
  await clock.advanceAsync(600_000);
  expect([engine.status().peers[0]?.held, open()]).toMatchObject([40, [{ kind: 'held' }]]);
});

it('records a service that has had nothing up for a while', async () => {
  await using site = await withCopies(1);
  const set = async (status: InstanceStatus, forMs: number) => {
    const records = [record('s/s', encodeService(service), 1), instanceRecord(0, { status })];
    site.engine.peer('b').upsert(records, site.clock.nowMs());
    await site.clock.advanceAsync(forMs);
    return site.stories().filter((story) => story.includes('orders'));
  };
  expect(await set('STARTING', 10_000)).toEqual([]);
  expect(await set('UP', 60_000)).toEqual([]);
  expect(await set('DOWN', 60_000)).toEqual(['No instance of orders has been up since T.']);
  expect(await set('UP', 10_000)).toEqual(['No instance of orders was up from T to T.']);
});

it('tells a new site as joined, but not those that were there before us', async () => {
  await using site = await withCopies(1);
  await site.clock.advanceAsync(60_000);
  await site.report({ state: 'healthy', reason: '' }, 'c');
  expect(site.stories().filter((story) => story.includes('joined'))).toEqual(['c joined at T.']);
});
