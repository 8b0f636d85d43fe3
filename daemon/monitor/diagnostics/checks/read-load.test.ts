import { expect, it } from 'vitest';
import { renderText } from '../../../../proto/status/health.ts';
import { createTranslator, locales } from '../../../../proto/text/translate.ts';
import { syncStatus } from '../../../api/control/samples.fixture.ts';
import type { RegistryFacts } from '../../../registry/driver.ts';
import type { CheckContext } from '../check.ts';
import { readLoad } from './read-load.ts';

const load = { share: 0.0312, delayMs: 120, capped: false };

async function check(facts: Partial<RegistryFacts>) {
  const sync = syncStatus({ registry: { ...syncStatus({}).registry, readLoad: load, ...facts } });
  const context = { running: { sync } } as CheckContext;
  const { status, text, remedy } = await readLoad.run(context, new AbortController().signal);
  const [en, zh] = locales.map((locale) =>
    [text, remedy].map((part) => part && renderText(part, createTranslator(locale), 0)),
  );
  expect(zh?.join()).not.toMatch(/[{}]|NaN|%doctor/);
  return { status, text: en?.[0], remedy: en?.[1] };
}

const polled = { 'change-feed': 'polling', cache: 'on' };
const polled2 = { ...polled, 'batch-heartbeat': '2.x' };

it.each<[string, RegistryFacts['findings'], RegExp]>([
  ['servicecenter', polled, /^If this ServiceCenter uses an external etcd/],
  ['servicecenter', polled2, /metrics\.enable.* set registry\.options\.etcd/],
  ['servicecenter', { ...polled, etcd: 'away' }, /^The etcd .* cannot be watched/],
  ['servicecenter', { ...polled, etcd: 'other' }, /^The etcd .* does not contain/],
  ['servicecenter', { 'change-feed': 'etcd', cache: 'off: every read' }, /enable_cache = 1/],
  ['servicecenter', { ...polled2, cache: 'off' }, /^The cache (?!.*metrics)/],
  ['nacos', { push: 'a:8848: refused' }, /does not push changes \(a:8848: refused\)/],
  ['nacos', { push: 'not connected yet', 'beyond-push-limit': '7' }, /leaves 7 services/],
  ['eureka', { deltas: 'refused' }, /disableDelta/],
  ['consul', { feed: 'rounds' }, /^Blocking queries/],
  ['consul', { summary: 'refused' }, /service by service/],
  ['zookeeper', { watching: 'a watch for each node' }, /3\.6 or later/],
])('passes, and names the cheaper way for %s with %j', async (kind, findings, advice) => {
  const { status, remedy } = await check({ kind, findings });
  expect(status).toBe('ok');
  expect(remedy).toMatch(advice);
});

it.each<[string, RegistryFacts['findings']]>([
  ['servicecenter', { ...polled2, 'change-feed': 'metrics' }],
  ['servicecenter', { ...polled, 'change-feed': 'etcd', etcd: 'proven' }],
  ['servicecenter', { ...polled, etcd: 'open' }],
  ['servicecenter', { ...polled2, database: 'MongoDB' }],
  ['nacos', { push: 'from http://a:8848', 'beyond-push-limit': '0' }],
  ['nacos', { push: 'not connected yet' }],
  ['eureka', { deltas: 'read' }],
  ['consul', { feed: 'blocking queries' }],
  ['consul', { driver: 'Another Consul 1.0', feed: 'rounds' }],
  ['zookeeper', { watching: 'a watch for each tree' }],
  ['kubernetes', {}],
])('has no advice for %s with %j', async (kind, findings) => {
  expect(await check({ kind, findings })).toEqual({
    status: 'ok',
    text: 'Reading takes 3.1 % of the registry’s time. A change waits up to 120 ms for the next read.',
    remedy: undefined,
  });
});

it('blames the limit only while it makes reads wait', async () => {
  const unused = await check({ maxReadShare: 0.07 });
  expect(unused.text).toMatch(/the limit is 7 %.* next read\.$/);
  expect(unused.remedy).toBeUndefined();
  const { text, remedy } = await check({ maxReadShare: 0.03, readLoad: { ...load, capped: true } });
  expect(text).toContain('because of the limit');
  expect(remedy).toContain('raise registry.maxReadShare');
});

it('is skipped for a driver that reports no load, which may ignore the limit', async () => {
  const facts = { findings: { driver: 'Mine 1.0' }, readLoad: undefined, maxReadShare: 0.05 };
  const { status, text } = await check(facts);
  expect(status).toBe('skipped');
  expect(text).toContain('may ignore registry.maxReadShare');
});
