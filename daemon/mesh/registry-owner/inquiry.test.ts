import { expect, it } from 'vitest';
import type { Instance } from '../../model/service.ts';
import { stampInstance, stampKeys } from '../../model/stamp.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { findOwner } from './inquiry.ts';
import type { Answer } from './question.ts';
import { signsIn } from './signs.ts';

const native = (instanceId: string, properties: Instance['properties'] = {}): Instance => ({
  serviceId: 'service',
  instanceId,
  endpoints: [],
  hostName: '',
  status: 'UP',
  properties,
  healthCheck: undefined,
  dataCenterInfo: undefined,
  version: '1',
});
function copy(originCluster: string, originInstance: string, more = {}): Instance {
  const stamp = { originCluster, originInstance, originService: 'service', epoch: 0 };
  return native(`copy-${originInstance}`, stampInstance(more, stamp, undefined));
}
const canaryOf = (site: string) => copy(site, site, { [stampKeys.canary]: 'new' });

const orders = native('orders');
const claims: Answer = { alike: ['beijing'], yields: false, vouches: true, showsCanary: true };

interface Case {
  readonly list: readonly Instance[];
  /** By site. The others are offline. */
  readonly answers?: Readonly<Record<string, Answer>>;
  /** What a second reading shows in addition. */
  readonly later?: readonly Instance[];
}

// oxfmt-ignore
const cases: readonly (readonly [string, Case, string | undefined])[] = [
  ['other contents', { list: [native('cart')] }, undefined],
  ['the contents of a site that is offline', { list: [orders] }, 'beijing'],
  ['the same among many newer ones', { list: [orders, ...Array.from({ length: 500 }, (_, n) => native(`${n}`))] }, 'beijing'],
  ['the same beside copies of that site', { list: [orders, copy('beijing', 'pay')] }, undefined],
  ['the same beside copies of those very instances', { list: [orders, copy('beijing', 'orders')] }, 'beijing'],
  ['the canary that it writes when asked', { list: [orders], answers: { beijing: claims }, later: [canaryOf('beijing')] }, 'beijing'],
  ['its contents without that canary', { list: [orders], answers: { beijing: claims } }, undefined],
  ['the contents of a site that cannot write', { list: [orders], answers: { beijing: { ...claims, showsCanary: undefined } } }, 'beijing'],
  ['the contents of a site that came later', { list: [orders], answers: { beijing: { ...claims, yields: true } }, later: [canaryOf('beijing')] }, undefined],
  ['what a third site remembers of another', { list: [native('cart')], answers: { hub: { ...claims, alike: ['wuhan'] } } }, 'wuhan'],
  ['what one of our replicas has accepted', { list: [orders, copy('shanghai', 'cart')], answers: { shanghai: claims } }, undefined],
  ['only the canary of a site', { list: [canaryOf('wuhan')] }, 'wuhan'],
  ['the canary of a site that is gone', { list: [canaryOf('gone')] }, undefined],
  ['our own canary', { list: [canaryOf('shanghai')] }, undefined],
  ['the canary of our own trial', { list: [copy('shanghai', 'shanghai.trial', { [stampKeys.canary]: '1' })] }, undefined],
  ['copies of our instances', { list: [copy('shanghai', 'cart')] }, ''],
  ['copies of our instances, reported before the rest', { list: [copy('shanghai', 'cart')], later: [orders] }, 'beijing'],
  ['an echo of our instances', { list: [native('cart'), copy('shanghai', 'cart')] }, undefined],
];

it.each(cases)('a registry with %s', async (_name, { list, answers = {}, later = [] }, owner) => {
  const clock = new VirtualClock();
  const found = findOwner(signsIn(list, 'shanghai'), {
    site: 'shanghai',
    ageMs: 0,
    others: new Map([['beijing', signsIn([orders], 'beijing').sample]]),
    isRival: (site) => site !== 'gone' && site !== 'shanghai',
    ask: () =>
      Promise.resolve(new Map(Object.entries(answers).map(([site, one]) => [site, [one]]))),
    read: () => Promise.resolve(signsIn([...list, ...later], 'shanghai')),
    clock,
    signal: new AbortController().signal,
  });
  await clock.advanceAsync(60_000);
  expect(await found).toBe(owner);
});
