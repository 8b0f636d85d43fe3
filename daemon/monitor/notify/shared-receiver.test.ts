import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { MemberCalls } from '../../mesh/member-calls.ts';
import { sleep } from '../../support/clock.ts';
import { silentLogger } from '../../support/logger.ts';
import { seededRandom } from '../../support/random.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { condition } from '../health/condition.ts';
import type { Alert } from './alerts.ts';
import { startNotifier, type Notifier } from './notifier.ts';
import { siteQueries } from './site-queries.ts';

const chat = 'https://chat.example/hook/a-secret-token';
type Handler = Parameters<MemberCalls['answer']>[1];

/** Sites with a notifier each, on a virtual clock. A query takes two seconds, as it does while a member is dead. */
class Pool {
  readonly clock = new VirtualClock();
  /** Such as `chat.example: b +dead`. */
  readonly messages: string[] = [];
  readonly wire: string[] = [];
  readonly problems = new Map<string, readonly Alert[]>();
  readonly handlers = new Map<string, Handler>();
  readonly #notifiers = new Map<string, Notifier>();
  reaches = (_from: string, _to: string): boolean => true;
  delivers = (_site: string): boolean => true;

  /** The sites check their conditions `apartMs` after each other. */
  async start(sites: readonly string[], apartMs = 700, urlsOf = (_site: string) => [chat]) {
    for (const site of sites) {
      this.#startSite(site, urlsOf(site));
      await this.clock.advanceAsync(apartMs);
    }
    return this;
  }

  #startSite(site: string, urls: readonly string[]): void {
    const { clock } = this;
    const dataDir = mkdtempSync(join(tmpdir(), 'notify-'));
    onTestFinished(() => rmSync(dataDir, { recursive: true }));
    const query: MemberCalls['query'] = async (name, payload) => {
      const responses = [];
      for (const [from, handler] of this.handlers) {
        const answer = this.reaches(site, from) && (await handler({ name, payload, from: site }));
        if (answer) responses.push({ from, payload: answer });
      }
      this.wire.push(
        ...[{ payload }, ...responses].map((one) => Buffer.from(one.payload).toString()),
      );
      await sleep(clock, 2_000);
      return { acks: [], responses, asked: this.handlers.size };
    };
    const notifier = startNotifier(
      { urls, form: 'auto', language: 'en', afterSeconds: 10 },
      {
        cluster: site,
        node: site,
        version: '1',
        clock,
        dataDir,
        logger: silentLogger,
        random: seededRandom(1),
        conditions: () => this.problems.get(site) ?? [],
        incident: () => [],
        speaks: () => true,
        sites: siteQueries(
          { query, answer: (_name, handler) => void this.handlers.set(site, handler) },
          site,
          () => false,
        ),
        deliver: ({ host }, { body }) => {
          if (!this.delivers(site))
            return Promise.resolve({ ok: false, why: 'no route', retry: true });
          const { begun, over } = JSON.parse(body) as Record<'begun' | 'over', Alert[]>;
          const news = [
            ...begun.map((one) => `+${one.subject}`),
            ...over.map((one) => `-${one.subject}`),
          ];
          this.messages.push(`${host}: ${site} ${news.join(' ')}`);
          return Promise.resolve({ ok: true });
        },
      },
    );
    this.#notifiers.set(site, notifier);
  }

  kill(site: string): void {
    this.#notifiers.get(site)?.stop();
    this.handlers.delete(site);
  }

  silent(subject: string): Alert {
    const values = { fate: 'kept', count: 3, left: '', detail: 'none' };
    return condition('peer-silent', { subject, sinceMs: this.clock.nowMs(), values });
  }

  /** Gives these sites these problems, lets some minutes pass, and returns the messages of that time. */
  async after(
    sites: readonly string[],
    problems: readonly Alert[],
    minutes = 5,
  ): Promise<readonly string[]> {
    for (const site of sites) this.problems.set(site, problems);
    await this.clock.advanceAsync(minutes * 60_000);
    return this.messages.splice(0).map((message) => message.replace('chat.example: ', ''));
  }
}

const all = ['a', 'b', 'c'];

it.each([
  [['a', 'b', 'c'], 0],
  [['a', 'b', 'c'], 700],
  [['c', 'b', 'a'], 700],
  [['c', 'a', 'b'], 1_900],
])('one site reports a dead one, and its return: %j, %i ms apart', async (sites, apartMs) => {
  const pool = await new Pool().start(sites, apartMs);
  for (let incident = 0; incident < 2; incident++) {
    const begun = await pool.after(all, [pool.silent('dead')]);
    expect(begun).toEqual([expect.stringMatching(/^. \+dead$/)]);
    expect(await pool.after(all, [], 10)).toEqual([begun[0]?.replace('+', '-')]);
  }
  expect(pool.wire.join()).not.toMatch(/chat|secret|dead/);
});

it('another site gives the all-clear if the one that has reported is dead', async () => {
  const pool = await new Pool().start(all);
  const dead = pool.silent('dead');
  expect(await pool.after(all, [dead])).toEqual(['a +dead']);
  pool.kill('a');
  const first = pool.silent('a');
  expect(await pool.after(all, [dead, first])).toEqual(['b +a']);
  expect(await pool.after(all, [first])).toEqual(['b -dead']);
});

it('the all-clear waits for the last site that has the problem', async () => {
  const pool = await new Pool().start(all);
  await pool.after(all, [pool.silent('dead')]);
  expect(await pool.after(['a', 'b'], [])).toEqual([]);
  expect(await pool.after(['c'], [])).toEqual(['a -dead']);
});

it('an old problem of one site does not hide the death of another', async () => {
  const pool = await new Pool().start(all);
  expect(await pool.after(['c'], [pool.silent('dead')], 60)).toEqual(['c +dead']);
  expect(await pool.after(['a', 'b'], [pool.silent('dead')])).toEqual(['a +dead']);
  expect(await pool.after(['a', 'b'], [])).toEqual(['a -dead']);
});

it('a receiver that only one site has gets its message', async () => {
  const own = 'https://own.example/';
  const pool = await new Pool().start(all, 700, (site) => (site === 'c' ? [chat, own] : [chat]));
  expect((await pool.after(all, [pool.silent('dead')])).toSorted()).toEqual([
    'a +dead',
    'own.example: c +dead',
  ]);
});

it('each part of a split pool reports', async () => {
  const pool = await new Pool().start(all);
  pool.reaches = (from, to) => (from === 'c') === (to === 'c');
  expect((await pool.after(all, [pool.silent('dead')])).toSorted()).toEqual(['a +dead', 'c +dead']);
});

it('a site that cannot reach the receiver leaves the message to the next', async () => {
  const pool = await new Pool().start(all);
  pool.delivers = (site) => site !== 'a';
  expect(await pool.after(all, [pool.silent('dead')])).toEqual(['b +dead']);
  expect(await pool.after(all, [])).toEqual(['b -dead']);
});

it('an answer of a member without the address suppresses nothing', async () => {
  const pool = await new Pool().start(['a']);
  const stances = JSON.stringify([{ told: ['begun', 0] }]);
  pool.handlers.set('stranger', ({ payload }) => {
    const { proof } = JSON.parse(Buffer.from(payload).toString()) as { proof: string };
    return Buffer.from(JSON.stringify({ stances, proof }));
  });
  expect(await pool.after(['a'], [pool.silent('dead')])).toEqual(['a +dead']);
});

it('a site reports its own registry, and each site what only concerns itself', async () => {
  const pool = await new Pool().start(all);
  const sinceMs = pool.clock.nowMs();
  const values = { detail: 'refused', cause: 'other', count: 1 };
  pool.problems.set('c', [
    condition('registry-unreachable', { subject: 'registry', sinceMs, values }),
  ]);
  const there = condition('peer-origin-unknown', { subject: 'c', values });
  expect(await pool.after(['a', 'b'], [there])).toEqual(['c +registry']);
  expect(await pool.after(all, [])).toEqual(['c -registry']);
  const own = condition('own-copies', { subject: 'here', values });
  expect(await pool.after(all, [own])).toHaveLength(3);
});
