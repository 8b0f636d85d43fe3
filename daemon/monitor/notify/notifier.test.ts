import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { condition } from '../health/condition.ts';
import { notifyConditions } from '../health/notify-conditions.ts';
import { silentLogger } from '../../support/logger.ts';
import { seededRandom } from '../../support/random.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import type { Delivery } from './responses.ts';
import type { Alert } from './alerts.ts';
import { startNotifier, type Notifier } from './notifier.ts';
import type { Receipt } from './receipts.ts';

const minute = 60_000;
const ok: Delivery = { ok: true };
const busy: Delivery = { ok: false, why: '130101 send too fast', retry: true };
const refused: Delivery = { ok: false, why: '310000 sign not match', retry: false };

const silent = (subject: string): Alert =>
  condition('peer-silent', {
    subject,
    sinceMs: 0,
    values: { fate: 'kept', count: 3, left: '', detail: 'none' },
  });

/** Returns the changes in a message in the format `json`, such as `+wuhan -beijing`. */
function newsOf(body: string): string {
  const { begun = [], over = [] } = JSON.parse(body) as Partial<Record<string, Alert[]>>;
  const names = (sign: string, alerts: Alert[]) => alerts.map(({ subject }) => sign + subject);
  return [...names('+', begun), ...names('-', over)].join(' ');
}

/** The replicas of a site and their receivers, on a virtual clock. */
class Site {
  readonly clock = new VirtualClock();
  readonly folder = mkdtempSync(join(tmpdir(), 'notify-'));
  readonly tries: { host: string; body: string; atMs: number; isDelivered: boolean }[] = [];
  readonly #listeners = new Map<string, (receipt: Receipt) => void>();
  leader = 'one';
  problems: (node: string) => readonly string[] = () => ['wuhan'];
  answer: (host: string, body: string) => Delivery | Promise<Delivery> = () => ok;

  constructor() {
    onTestFinished(() => rmSync(this.folder, { recursive: true }));
  }

  dataDirOf(node: string): string {
    const dataDir = join(this.folder, node);
    mkdirSync(dataDir, { recursive: true });
    return dataDir;
  }

  start(node = 'one', urls = ['http://a/']): Notifier {
    const { clock } = this;
    const notifier: Notifier = startNotifier(
      { urls, form: 'auto', language: 'en', afterSeconds: 10 },
      {
        cluster: 'beijing',
        node,
        version: '1',
        clock,
        logger: silentLogger,
        random: seededRandom(1),
        dataDir: this.dataDirOf(node),
        conditions: () => [
          ...this.problems(node).map(silent),
          ...notifyConditions(notifier.failures()),
        ],
        incident: () => [],
        speaks: () => this.leader === node,
        receipts: {
          listen: (listener) => this.#listeners.set(node, listener),
          send: (receipt) => {
            for (const [name, listener] of this.#listeners) if (name !== node) listener(receipt);
          },
        },
        deliver: async ({ host }, { body }) => {
          const result = await this.answer(host, body);
          this.tries.push({ host, body, atMs: clock.monotonicMs(), isDelivered: result.ok });
          return result;
        },
      },
    );
    return notifier;
  }

  /** Lets some minutes pass, with these problems if they are given. */
  async pass(minutes: number, problems?: readonly string[]): Promise<void> {
    if (problems !== undefined) this.problems = () => problems;
    await this.clock.advanceAsync(minutes * minute);
  }

  delivered(to = 'a'): readonly string[] {
    const arrived = this.tries.filter(({ host, isDelivered }) => host === to && isDelivered);
    return arrived.map(({ body }) => newsOf(body));
  }
}

describe('a receiver that fails', () => {
  it.each([busy, refused])('gets everything in order, hours later: $why', async (failure) => {
    const site = new Site();
    site.answer = () => failure;
    const notifier = site.start();
    await site.pass(2);
    expect(notifier.failures()).toMatchObject([
      { name: 'a', key: 'notify.urls[0]', why: failure.why, waiting: 1 },
    ]);
    await site.pass(180, []);
    expect(site.tries.length).toBeLessThan(50);
    site.answer = () => ok;
    await site.pass(20);
    expect(site.delivered()).toEqual(['+wuhan', '-wuhan']);
    expect(notifier.failures()).toEqual([]);
    const { timeMs } = JSON.parse(site.tries.at(-1)?.body ?? '') as { timeMs: number };
    expect(site.clock.nowMs() - timeMs).toBeGreaterThan(180 * minute);
  });

  it('is left alone for as long as it asks', async () => {
    const site = new Site();
    site.answer = () => (site.tries.length === 0 ? { ...busy, retryAfterMs: 10 * minute } : ok);
    site.start();
    await site.pass(2);
    await site.pass(7, []);
    expect(site.tries).toHaveLength(1);
    await site.pass(2);
    expect(site.delivered()).toEqual(['+wuhan', '-wuhan']);
  });

  it('holds up no other, and is reported to the others', async () => {
    const site = new Site();
    const hanging = new Promise<Delivery>(() => undefined);
    site.answer = (host) => ({ a: hanging, b: refused })[host] ?? ok;
    site.start('one', ['http://a/', 'http://b/', 'http://c/']);
    await site.pass(5);
    site.answer = () => ok;
    await site.pass(20);
    expect(site.delivered('c')).toEqual(['+wuhan', '+b', '-b']);
    expect(site.delivered('b')).toEqual(['+wuhan']);
  });

  it('gets later messages if it refuses one, which is given up after a day', async () => {
    const site = new Site();
    site.answer = (_, body) => (newsOf(body).includes('wuhan') ? refused : ok);
    const notifier = site.start();
    await site.pass(2);
    await site.pass(1, ['wuhan', 'xian']);
    expect(site.delivered()).toEqual(['+xian']);
    expect(notifier.failures()).toHaveLength(1);
    site.clock.advance(24 * 60 * minute);
    await site.pass(20);
    expect(notifier.failures()).toEqual([]);
  });

  it('never gets the beginning of a problem after its end', async () => {
    const site = new Site();
    site.answer = (_, body) => (newsOf(body) === '+wuhan' ? refused : ok);
    site.start();
    await site.pass(2);
    await site.pass(2, []);
    site.answer = () => ok;
    await site.pass(30);
    expect(site.delivered()).toEqual(['-wuhan']);
  });

  it('has a bounded queue that still mentions every problem', async () => {
    const site = new Site();
    site.answer = () => busy;
    const notifier = site.start();
    const names = Array.from({ length: 30 }, (_, index) => `site-${index}.`);
    for (const name of names) await site.pass(16, [name]);
    expect(notifier.failures()).toMatchObject([{ waiting: 20 }]);
    site.answer = () => ok;
    await site.pass(10);
    expect(names.filter((name) => !site.delivered().join().includes(name))).toEqual([]);
  });

  it('gets fewer than 20 requests a minute if it is a robot of DingTalk', async () => {
    const site = new Site();
    site.answer = () => (site.tries.length < 3 ? busy : ok);
    site.start('one', ['http://a/robot/send?access_token=x']);
    await site.pass(1);
    const gaps = site.tries.slice(1).map(({ atMs }, at) => atMs - (site.tries[at]?.atMs ?? 0));
    expect(gaps).toHaveLength(3);
    expect(Math.min(...gaps)).toBeGreaterThan(minute / 20);
  });
});

describe('after a restart', () => {
  it('only what was not delivered is sent, also with a corrected login or address', async () => {
    const site = new Site();
    site.answer = (host) => (host === 'a' ? ok : refused);
    const first = site.start('one', ['http://a/', 'http://ops:wrong@b/', 'http://typo/']);
    await site.pass(0.5);
    first.stop();
    site.answer = () => ok;
    site.start('one', ['http://c/', 'http://ops:right@b/', 'http://a/']);
    await site.pass(5);
    expect(['a', 'b', 'c'].map((host) => site.delivered(host))).toEqual(Array(3).fill(['+wuhan']));
  });

  it.each([
    ['of an earlier version', JSON.stringify({ told: [silent('wuhan')] }), []],
    ['that is empty', '', ['+wuhan']],
    ['that is damaged', '{"told":[null]}', ['+wuhan']],
  ])('with a file %s', async (_, content, sent) => {
    const site = new Site();
    writeFileSync(join(site.dataDirOf('one'), 'notified.json'), content);
    site.start();
    await site.pass(5);
    expect(site.delivered()).toEqual(sent);
  });
});

describe('a new leader', () => {
  /** The second replica notices everything three seconds later. */
  async function replicasOf(site: Site, urls?: string[]): Promise<() => Promise<void>> {
    const first = site.start('one', urls);
    await site.pass(0.05);
    site.start('two', urls);
    return async () => {
      first.stop();
      site.leader = 'two';
      await site.pass(10);
    };
  }

  it('sends what the former one could not deliver, and nothing else', async () => {
    const site = new Site();
    site.answer = (host) => (host === 'a' || site.leader === 'two' ? ok : busy);
    const failOver = await replicasOf(site, ['http://a/', 'http://b/']);
    // Just after the first delivery, before the second replica has its own message.
    await site.pass(0.21);
    expect(site.delivered('a')).toEqual(['+wuhan']);
    await failOver();
    expect([site.delivered('a'), site.delivered('b')]).toEqual([['+wuhan'], ['+wuhan']]);
  });

  it('repeats no problem that is over', async () => {
    const site = new Site();
    const failOver = await replicasOf(site);
    await site.pass(5);
    await site.pass(5, []);
    await failOver();
    expect(site.delivered()).toEqual(['+wuhan', '-wuhan']);
  });

  it('reports a problem that only it has', async () => {
    const site = new Site();
    site.problems = (node) => (node === 'two' ? ['xian'] : []);
    const failOver = await replicasOf(site);
    await site.pass(5);
    await failOver();
    expect(site.delivered()).toEqual(['+xian']);
  });
});
