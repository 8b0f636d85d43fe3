import { describe, expect, it, vi } from 'vitest';
import { localOverrides } from '../../store/overrides.ts';
import { useDns } from '../../support/dns.fixture.ts';
import { silentLogger } from '../../support/logger.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import type { GossipPool, IncomingQuery, PoolEvent, PoolMember } from '../gossip/pool.ts';
import { admittedGossip } from './admitted-gossip.ts';
import { AdmittedHosts, type AdmittedHostsOptions } from './admitted-hosts.ts';

const names: Record<string, string[]> = {
  'hub.test': ['203.0.113.1'],
  'inside.test': ['10.0.0.7'],
  'outside.test': ['203.0.113.9'],
  'self.test': ['127.0.0.1'],
};
useDns((host) => names[host] ?? []);

async function started(
  more: Partial<AdmittedHostsOptions> = {},
  saved = new Map<string, string>(),
) {
  const clock = new VirtualClock();
  const hosts = new AdmittedHosts({
    site: 'own',
    typed: [],
    advertised: [],
    needsLogin: false,
    hasReplicas: false,
    isOpen: () => true,
    overrides: localOverrides({
      putState: (key, value) => void saved.set(key, value),
      deleteState: (key) => void saved.delete(key),
    }),
    saved,
    clock,
    logger: silentLogger,
    ...more,
  });
  await hosts.start();
  return { hosts, clock, saved };
}

const at = (site: string, ...hosts: string[]) => hosts.map((host) => ({ site, host }));

describe('an address', () => {
  const inside =
    '127.0.0.2 ::1 10.1.1.1 172.31.0.1 192.168.0.1 100.64.0.1 169.254.1.1 fe80::1%eth0 fd00::1 ::ffff:10.0.0.1';
  const outside =
    '198.51.100.66 172.32.0.1 100.128.0.1 2001:db8::1 ::ffff:198.51.100.66 inside.test';

  it('is admitted by itself only if it is private', async () => {
    const { hosts } = await started({ advertised: ['self.test'] });
    const all = `${inside} ${outside}`.split(' ');
    expect(all.filter((host) => hosts.admits(host))).toEqual(inside.split(' '));
  });

  it.for([
    ['login', { needsLogin: true }],
    ['balancer', { advertised: ['192.0.2.9'] }],
    ['balancer', { advertised: ['unknown.test'] }],
  ] as const)('waits although it is private, for a %s', async ([why, settings]) => {
    const { hosts } = await started(settings);
    hosts.see(at('near', '10.0.0.2'), '10.0.0.1');
    expect(hosts.waiting()).toEqual([{ site: 'near', hosts: ['10.0.0.2'], why }]);
    expect(hosts.isSelective).toBe(true);
  });

  it('is admitted if it was typed, unless it is our own load balancer', async () => {
    const typed = ['hub.test', '2001:DB8:0::1', 'outside.test'];
    const { hosts } = await started({ typed, advertised: ['203.0.113.9'] });
    const verdicts = ['203.0.113.1', '2001:db8::1', '203.0.113.9'].map((one) => hosts.admits(one));
    expect(verdicts).toEqual([true, true, false]);
  });

  it('stays admitted once it is accepted, and waits again if that is lost', async () => {
    const { hosts, saved } = await started();
    hosts.see(at('far', '203.0.113.5'), '10.0.0.1');
    hosts.refused('far', '::ffff:203.0.113.6');
    hosts.admit(hosts.meantBy('far'));
    expect([hosts.waiting(), hosts.isSelective]).toEqual([[], false]);
    expect((await started({}, saved)).hosts.admits('203.0.113.6')).toBe(true);
    expect((await started()).hosts.admits('203.0.113.6')).toBe(false);
  });

  it('waits again once its site is retired, unless another site runs there', async () => {
    const { hosts, saved } = await started();
    hosts.admit(at('far', '203.0.113.5', '203.0.113.6'));
    hosts.see(at('successor', '203.0.113.6'), '10.0.0.1');
    hosts.forget('far');
    expect([hosts.admits('203.0.113.5'), ...saved.keys()]).toEqual([false, 'admitted/203.0.113.6']);
  });

  it('is checked before it is dialled, whatever name gossip gives it', async () => {
    const { hosts } = await started({ typed: ['hub.test'] });
    expect(await hosts.admittedAddress('hub.test:1', 'a')).toBe('hub.test:1');
    expect(await hosts.admittedAddress('inside.test:1', 'a')).toBe('10.0.0.7:1');
    await expect(hosts.admittedAddress('outside.test:1', 'a')).rejects.toThrow('not admitted');
    expect(hosts.waiting()).toEqual([
      { site: 'a', hosts: ['203.0.113.9'], why: 'public', isOnlyAnnounced: true },
    ]);
  });

  it('needs no admission where certificates decide', async () => {
    const { hosts } = await started({ isOpen: () => false, needsLogin: true });
    expect([hosts.admits('203.0.113.5'), hosts.isSelective]).toEqual([true, false]);
  });
});

it('admits the first three replicas from private addresses, and none at a single syncer', async () => {
  const claims = at('own', '203.0.113.5', '10.0.0.2', '10.0.0.3', '10.0.0.4');
  const waitingAt = async (hasReplicas: boolean) => {
    const { hosts } = await started({ needsLogin: true, hasReplicas });
    hosts.see(claims, '10.0.0.1');
    return hosts.waiting()[0]?.hosts;
  };
  expect(await waitingAt(true)).toEqual(['10.0.0.4', '203.0.113.5']);
  expect(await waitingAt(false)).toHaveLength(4);
});

it('admits the peers of a replaced Go syncer once', async () => {
  const expected = { sites: ['go'], untilMs: Infinity };
  const { hosts, clock, saved } = await started({ expected });
  hosts.see(at('go', '203.0.113.1'), '10.0.0.1');
  hosts.see([...at('go', '203.0.113.1', '203.0.113.2'), ...at('new', '203.0.113.3')], '10.0.0.1');
  await clock.advanceAsync(11_000);
  const later = at('go', '203.0.113.1', '203.0.113.2', '203.0.113.4');
  for (const run of [hosts, (await started({ expected }, saved)).hosts]) {
    run.see(later, '10.0.0.1');
    expect(run.waiting()).toMatchObject([{ site: 'go', hosts: ['203.0.113.4'] }]);
  }
  expect(hosts.admits('203.0.113.3')).toBe(false);
});

describe('gossip', () => {
  const member = (name: string, address: string) =>
    ({
      name,
      address,
      status: 'alive',
      tags: { 'syncer-cluster-name': name, 'syncer-rpc-port': '1' },
    }) as unknown as PoolMember;
  const [own, near, far] = [
    member('own', '203.0.113.1'),
    member('near', '10.0.0.2'),
    member('far', '203.0.113.5'),
  ];

  async function pool() {
    const { hosts } = await started();
    const onEvent = vi.fn<GossipPool['onEvent']>();
    const answer = vi.fn<GossipPool['answer']>();
    const whole = { node: 'own', members: () => [own, near, far], onEvent, answer };
    const gossip = admittedGossip(whole as unknown as GossipPool, hosts, silentLogger);
    const events: PoolEvent[] = [];
    gossip.onEvent((event) => events.push(event));
    gossip.answer('question', () => Uint8Array.of(1));
    const emit = onEvent.mock.calls[0]![0];
    for (const one of whole.members()) emit({ type: 'member-joined', member: one });
    const isAnswered = (query: Partial<IncomingQuery>) =>
      answer.mock.calls[0]![1](query as IncomingQuery) !== undefined;
    return { hosts, gossip, events, emit, isAnswered };
  }

  it('shows a syncer once it is accepted', async () => {
    const { hosts, gossip, events, emit } = await pool();
    emit({ type: 'name-conflict', other: { ...far, name: 'own' } });
    expect(gossip.members()).toEqual([own, near]);
    hosts.admit(hosts.meantBy('far'));
    expect(events).toEqual([own, near, far].map((one) => ({ type: 'member-joined', member: one })));
  });

  it('answers only where no stranger gets the answer, whoever claims to ask', async () => {
    const { isAnswered } = await pool();
    const queries = [
      { replyHost: own.address },
      { replyHost: near.address },
      { replyHost: far.address, from: 'near' },
      { replyHost: near.address, isRelayed: true },
      { from: 'near' },
    ];
    expect(queries.map(isAnswered)).toEqual([true, true, false, false, false]);
  });
});
