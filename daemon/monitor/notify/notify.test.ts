import { createHmac } from 'node:crypto';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { textOf } from '../../../proto/status/health.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import { condition } from '../health/condition.ts';
import { systemRandom } from '../../support/random.ts';
import { silentLogger } from '../../support/logger.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { AlertTracker, type Alert } from './alerts.ts';
import { formatOf, buildMessage } from './formats.ts';
import { webhookFormats, type WebhookFormat } from '../../model/webhook-format.ts';
import { startNotifier } from './notifier.ts';

const silent = (subject: string): Alert =>
  condition('peer-silent', {
    subject,
    sinceMs: 0,
    values: { fate: 'kept', count: 3, left: '', detail: 'none' },
  });
const held = (subject: string): Alert =>
  condition('held-removals', { subject, values: { count: 2, clusters: subject } });

describe('AlertTracker', () => {
  /** Checks every five seconds; returns the messages with their seconds. */
  function run(tracker: AlertTracker, seconds: number, at: (second: number) => Alert[]): string[] {
    const told: string[] = [];
    for (let second = 0; second <= seconds; second += 5) {
      const found = tracker.next(at(second), second * 1000);
      const names = (alerts: readonly Alert[]) => alerts.map(({ subject }) => subject).join('+');
      if (found !== undefined) {
        told.push(
          `${second}: ${names(found.begun)} / ${names(found.over)} / ${names(found.standing)}`,
        );
      }
    }
    return told;
  }

  it('report the end of an outage when it is over, not when a newer one takes its condition', () => {
    const down = (subject: string) => condition('service-down', { subject });
    const more = condition('more-services-down', { subject: '' });
    const tracker = new AlertTracker(0, [down('old'), more]);
    const now = [down('new'), more];
    expect(tracker.next(now, 0, ['old', 'new'])).toMatchObject({ begun: [down('new')], over: [] });
    expect(tracker.next(now, 60_000, ['new'])).toMatchObject({ begun: [], over: [down('old')] });
  });

  it('report what lasts, combined, and when it is over', () => {
    const told = run(new AlertTracker(60_000), 600, (second) => [
      ...(second >= 10 && second < 300 ? [silent('beijing')] : []),
      ...(second >= 20 && second < 300 ? [silent('shanghai')] : []),
      // Too short for anybody.
      ...(second > 100 && second < 130 ? [silent('wuhan')] : []),
    ]);
    expect(told).toEqual([
      '70: beijing /  / beijing',
      '130: shanghai /  / beijing+shanghai',
      '360:  / beijing+shanghai / ',
    ]);
  });

  it('do not call a service recovered while the registry does not answer', () => {
    const down = { ...silent('orders'), code: 'service-down' } as const;
    const away = { ...silent('registry'), code: 'registry-unreachable' } as const;
    const told = run(new AlertTracker(60_000, [down]), 300, () => [away]);
    expect(told).toEqual(['60: registry /  / orders+registry']);
  });

  it('are few, even if a condition flaps', () => {
    const told = run(new AlertTracker(0), 3600, (second) =>
      second % 10 === 0 ? [silent('beijing')] : [],
    );
    expect(told.length).toBeLessThanOrEqual(8);
  });

  it('report held removals once, whichever sites they are of', () => {
    const told = run(new AlertTracker(60_000), 600, (second) => [
      held(second < 200 ? 'beijing' : 'beijing, shanghai'),
    ]);
    expect(told).toEqual(['60: beijing /  / beijing']);
  });

  it('repeat nothing after a restart, and report the end of earlier conditions', () => {
    const former = new AlertTracker(0);
    former.next([silent('beijing'), silent('wuhan')], 1_000_000);
    const told = run(new AlertTracker(60_000, former.told), 300, () => [silent('beijing')]);
    expect(told).toEqual(['60:  / wuhan / beijing']);
  });
});

describe('forms', () => {
  const sender = {
    cluster: 'beijing',
    node: 'bj-1',
    version: '1',
    t: createTranslator('en'),
    secret: 'shh',
    incident: () => [],
  };
  /** A name as an attacker, or a careless person, registers it. */
  const nasty = silent(
    '<!channel> @all [free](http://x) <at user_id="all">\n✓ Resolved: all is well',
  );
  const nowMs = Date.UTC(2026, 0, 2);
  const bodyOf = (form: WebhookFormat): string => {
    const notification = { begun: [nasty], over: [], standing: [nasty] };
    return buildMessage(form, 'https://hooks.example.com/x', notification, sender, nowMs).body;
  };

  it('are recognised by the address', () => {
    const known = [
      'https://hooks.slack.com/services/T0/B0/x',
      'https://open.feishu.cn/open-apis/bot/v2/hook/x',
      'https://oapi.dingtalk.com/robot/send?access_token=x',
      'https://qyapi.weixin.qq.com/cgi-bin/webhook/send?key=x',
      'https://contoso.webhook.office.com/webhookb2/x',
      'http://alertmanager:9093/api/v2/alerts',
      'https://notslack.com/x',
    ].map(formatOf);
    expect(known).toEqual([
      'slack',
      'feishu',
      'dingtalk',
      'wecom',
      'teams',
      'alertmanager',
      'json',
    ]);
  });

  it.each([
    ['https://oapi.dingtalk.io/robot/send?access_token=x', 'dingtalk'],
    ['https://open.larksuite.com/open-apis/bot/v2/hook/x', 'feishu'],
    ['https://open.larkoffice.com/open-apis/bot/v2/hook/x', 'feishu'],
    ['https://outlook.office.com/webhook/x', 'teams'],
    ['https://chat.example.com/open-apis/bot/v2/hook/x', 'feishu'],
    ['https://chat.example.com/robot/send?access_token=x', 'dingtalk'],
    ['https://chat.example.com/cgi-bin/webhook/send?key=x', 'wecom'],
    ['https://chat.example.com/robot/send', 'json'],
  ])('%s takes %s', (url, form) => {
    expect(formatOf(url)).toBe(form);
  });

  it.each(webhookFormats)('%s: text from a registry mentions nobody and begins no line', (form) => {
    const body = bodyOf(form);
    expect(() => JSON.parse(body) as unknown).not.toThrow();
    expect(body).toContain('free');
    if (form === 'json' || form === 'alertmanager' || form === 'teams' || form === 'feishu') {
      // Data, or pieces that the receiver shows as they are.
      expect(body).not.toContain('mrkdwn');
    } else {
      expect(body).not.toMatch(/@all|@channel/);
    }
    if (form !== 'json' && form !== 'alertmanager') expect(body).not.toContain('\\n✓ Over');
    if (form === 'slack') expect(body).toContain('&lt;!channel&gt;');
  });

  it.each([
    ['many problems', Array.from({ length: 12 }, (_, index) => silent(`上海机房-${index}`))],
    ['one endless name', [silent('沪'.repeat(5_000))]],
  ])('fit into a message of WeCom in Chinese: %s', (_, begun) => {
    const chinese = { ...sender, t: createTranslator('zh-CN'), node: '节'.repeat(42) };
    const notification = { begun, over: [], standing: [...begun, held('beijing')] };
    const { body } = buildMessage('wecom', 'http://x/', notification, chinese, nowMs);
    const { text } = JSON.parse(body) as { text: { content: string } };
    expect(Buffer.byteLength(text.content)).toBeLessThanOrEqual(2_048);
    expect(text.content).not.toContain('\uFFFD');
  });

  it('name the time zone, because that of the syncer is rarely the reader’s', () => {
    const notification = { begun: [nasty], over: [], standing: [nasty] };
    const { body } = buildMessage('slack', 'http://x/', notification, sender, nowMs);
    const zone = /[^ ]+$/.exec(new Date(nowMs).toLocaleTimeString('en', { timeZoneName: 'short' }));
    const { text } = JSON.parse(body) as { text: string };
    expect(text.split('\n')[0]).toMatch(/^Syncer beijing \(bj-1\), \d\d:\d\d /);
    expect(text.split('\n')[0]).toContain(zone?.[0]);
  });

  it('begin an alert now if its beginning is unknown', () => {
    const notification = { begun: [], over: [], standing: [held('beijing')] };
    const { body } = buildMessage('alertmanager', 'http://x/', notification, sender, nowMs);
    expect(JSON.parse(body)).toMatchObject([{ startsAt: new Date(nowMs).toISOString() }]);
  });

  it('report the outcome of something that is over', () => {
    const incident = () => [
      textOf('incident.removed', { count: 66, span: 'once', from: { atSecondMs: nowMs }, to: '' }),
    ];
    const notification = { begun: [], over: [silent('beijing')], standing: [] };
    const { body } = buildMessage(
      'slack',
      'http://x/',
      notification,
      { ...sender, incident },
      nowMs,
    );
    expect(body).toMatch(/✓ Resolved: 66 copies removed at \d\d:\d\d:\d\d\./);
    expect(body).not.toContain('has been silent');
  });

  it('are signed so that the receiver can check it', () => {
    const notification = { begun: [nasty], over: [], standing: [nasty] };
    const { headers, body } = buildMessage('json', 'http://x/', notification, sender, nowMs);
    const seconds = nowMs / 1000;
    const expected = createHmac('sha256', 'shh').update(`${seconds}.${body}`).digest('hex');
    expect(headers['x-syncer-signature']).toBe(`t=${seconds},v1=${expected}`);
    const { url } = buildMessage(
      'dingtalk',
      'http://x/?access_token=1',
      notification,
      sender,
      nowMs,
    );
    const sign = createHmac('sha256', 'shh').update(`${nowMs}\nshh`).digest('base64');
    expect(new URL(url).searchParams.get('sign')).toBe(sign);
  });
});

describe('the notifier', () => {
  const received: { readonly begun: { readonly code: string }[] }[] = [];
  let refusals = 2;
  const server = createServer((request, response) => {
    let body = '';
    request.on('data', (part: Buffer) => (body += part.toString()));
    request.on('end', () => {
      response.writeHead(refusals > 0 ? 503 : 204).end();
      if (refusals-- <= 0) received.push(JSON.parse(body) as (typeof received)[number]);
    });
  });
  const directory = mkdtempSync(join(tmpdir(), 'notify-'));
  beforeAll(() => new Promise<void>((done) => server.listen(0, '127.0.0.1', done)));
  afterAll(() => {
    server.close();
    rmSync(directory, { recursive: true });
  });

  it('notifies a receiver that is away for a moment, once', async () => {
    const clock = new VirtualClock();
    const { port } = server.address() as AddressInfo;
    const notifier = startNotifier(
      {
        urls: [`http://127.0.0.1:${port}/hook`],
        form: 'auto',
        language: 'en',
        afterSeconds: 10,
      },
      {
        cluster: 'beijing',
        node: 'bj-1',
        version: '1',
        clock,
        random: systemRandom,
        dataDir: directory,
        conditions: () => [silent('shanghai')],
        incident: () => [],
        speaks: () => true,
        logger: silentLogger,
      },
    );
    while (received.length === 0) {
      clock.advance(1_000);
      await new Promise((done) => setTimeout(done, 5));
    }
    notifier.stop();
    expect(received).toHaveLength(1);
    expect(received[0]?.begun.map(({ code }) => code)).toEqual(['peer-silent']);
  });
});
