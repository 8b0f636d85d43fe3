// Each situation in which people ask, with the answer and the suggested command.

import { describe, expect, it } from 'vitest';
import { renderText, timeOfDay } from '../../../proto/health.ts';
import { because } from '../../model/reason.ts';
import { offeredToOf } from '../../sync/rules/audience.ts';
import type { InstanceRow, Trace } from '../../sync/types.ts';
import { commandOf } from './answer.ts';
import {
  decided,
  factsOf,
  found,
  key,
  known,
  minutesAgo,
  nowMs,
  registry,
  say,
  silent,
  site,
} from './facts.fixture.ts';
import type { WhyFacts } from './facts.ts';
import { siteLines } from './sites.ts';
import { answerWhy } from './why.ts';

/** The question, what is known, the answer and the suggested command. */
type Situation = readonly [
  name: string,
  asked: string,
  known: Partial<WhyFacts>,
  sentence: string,
  command: string,
];

const wiped = registry({ condition: { state: 'unknown', reason: 'suspicious-loss', detail: '' } });
const unsure = (originReason: string) =>
  site('shanghai', { originHealth: 'unknown', originReason });
const traced = (row: InstanceRow, trace: Trace) => ({
  instances: [row],
  traces: new Map([[row, trace]]),
});
const rewritten = {
  service: key(),
  rule: 'nat',
  here: 'rest://10.91.0.45:8080',
  there: 'rest://172.16.0.45:8080',
};

const situations: readonly Situation[] = [
  [
    'registered here and fine',
    'payments',
    { instances: [found('beijing', 'native')] },
    'shop/payments 1.0.0 is here and UP at rest://10.0.0.7:8080. If calls fail, check network connectivity to that address.',
    'syncer instances payments',
  ],
  [
    'a copy that is here and fine',
    'shop/payments 1.0.0',
    { instances: [found('shanghai', 'in-sync'), found('shanghai', 'in-sync')] },
    'shop/payments 1.0.0 is here and UP at 2 addresses, such as rest://10.0.0.7:8080. If calls fail, check network connectivity to that address.',
    'syncer instances payments',
  ],
  [
    'registered here, and kept from others by a rule here',
    'payments',
    {
      ...traced(found('beijing', 'native'), { withheldBy: 'internals' }),
      services: [known('beijing', { included: false, rule: 'internals' })],
    },
    'shop/payments 1.0.0 is here and UP, but the export rule “internals” keeps it from other sites.',
    'syncer config show',
  ],
  [
    'registered here, and offered to some sites only',
    'payments',
    {
      instances: [found('beijing', 'native')],
      services: [known('beijing', { offeredTo: ['shanghai'], rule: 'bank' })],
    },
    'shop/payments 1.0.0 is here and UP, but the export rule “bank” offers it only to shanghai.',
    'syncer config show',
  ],
  [
    'registered here, and offered to all sites but one',
    'payments',
    {
      instances: [found('beijing', 'native')],
      services: [known('beijing', { offeredTo: offeredToOf({ except: ['wuhan'] }), rule: 'bank' })],
    },
    'shop/payments 1.0.0 is here and UP, but the export rule “bank” offers it to all sites except wuhan.',
    'syncer config show',
  ],
  [
    'an instance that an export rule excludes, of a service that is exported',
    '10.0.0.7:8080',
    {
      ...traced(found('beijing', 'native'), { withheldBy: 'no canaries' }),
      services: [known('beijing')],
    },
    'shop/payments 1.0.0 is here and UP, but the export rule “no canaries” keeps it from other sites.',
    'syncer config show',
  ],
  [
    'no longer offered by a site that answers, which may be its rule',
    'payments',
    { decisions: [decided(because('tombstone'))] },
    `shanghai offered payments to this site until ${timeOfDay(minutesAgo(60), say, nowMs, '-second')}. It was deleted there, or an export rule there now keeps it from this site: ask at shanghai.`,
    'syncer activity --service payments',
  ],
  [
    'lost by the registry here',
    'payments',
    { ...traced(found('beijing', 'native'), { lostMs: minutesAgo(3) }), registry: wiped },
    `The registry here has lost shop/payments 1.0.0: it last listed the instance at ${timeOfDay(minutesAgo(3), say, nowMs)}, and the application has not registered again.`,
    'syncer status',
  ],
  [
    'perhaps lost, with a driver that cannot tell',
    'payments',
    { ...traced(found('beijing', 'native'), { mayBeLost: true }), registry: wiped },
    'The registry here has lost data, so it is not known whether it still lists shop/payments 1.0.0.',
    'syncer status',
  ],
  [
    'unknown to a syncer that started after the loss',
    'payments',
    { registry: wiped },
    `Nothing is known about payments, but the registry here has probably lost data, as noticed at ${timeOfDay(minutesAgo(2), say, nowMs)}. If the application runs at this site, it has not registered again.`,
    'syncer status',
  ],
  [
    'a copy whose origin has lost its data',
    'payments',
    {
      instances: [found('shanghai', 'in-sync')],
      sites: [unsure('suspicious-loss: 20 instances are missing')],
    },
    'shop/payments 1.0.0 is listed here as UP, but the registry of shanghai has lost data, so it may have stopped there.',
    'syncer status',
  ],
  [
    'a site whose registry does not answer may have it',
    'payments',
    { sites: [unsure('unreachable')] },
    'No site offers payments now, but the registry of shanghai cannot be read, and may have it.',
    'syncer status',
  ],
  [
    'an address that an import rule rewrites',
    '172.16.0.45:8080',
    { rewritten: { ...rewritten, cluster: 'partner-a' } },
    'partner-a has shop/payments 1.0.0 at 172.16.0.45:8080. Here its address is 10.91.0.45:8080, by the import rule “nat”.',
    'syncer why 10.91.0.45:8080',
  ],
  [
    'an address that an export rule rewrites',
    '172.16.0.45:8080',
    { rewritten: { ...rewritten, cluster: 'beijing' } },
    'Other sites get shop/payments 1.0.0 at 172.16.0.45:8080, by the export rule “nat”. Here its address is 10.91.0.45:8080.',
    'syncer why 10.91.0.45:8080',
  ],
  [
    'registered here, and paused at another site',
    'payments',
    {
      instances: [found('beijing', 'native')],
      pausedThere: [{ cluster: 'shanghai', sinceMs: minutesAgo(5) }],
    },
    `shop/payments 1.0.0 is here and UP, but shanghai has paused the import from here since ${timeOfDay(minutesAgo(5), say, nowMs)}, so its changes do not arrive there.`,
    'syncer resume beijing',
  ],
  [
    'registered here, and another site has no memory for this one',
    'payments',
    { instances: [found('beijing', 'native')], refusedThere: ['shanghai'] },
    'shop/payments 1.0.0 is here and UP, but shanghai has too little memory for the instances of this site, so its changes do not arrive there.',
    'syncer status',
  ],
  [
    'left out by a rule here',
    'payments',
    {
      instances: [
        found('shanghai', 'left-out', { reason: because('excluded', { rule: 'no-pay' }) }),
      ],
    },
    'The import rule “no-pay” excludes shop/payments 1.0.0 of shanghai.',
    'syncer config show',
  ],
  [
    'kept back by a rule there',
    'payments',
    { sites: [site('wuhan'), site('shanghai', { withholds: true })] },
    'shanghai has payments, but an export rule there keeps it from other sites.',
    'syncer why payments',
  ],
  [
    'a paused link',
    'payments',
    {
      instances: [found('shanghai', 'pending', { reason: because('not-written') })],
      sites: [site('shanghai', { paused: true, pausedSinceMs: minutesAgo(5) })],
    },
    `Synchronisation with shanghai has been paused since ${timeOfDay(minutesAgo(5), say, nowMs)}, so shop/payments 1.0.0 does not arrive.`,
    'syncer resume shanghai',
  ],
  [
    'all links paused at once',
    'payments',
    {
      instances: [found('shanghai', 'pending', { reason: because('not-written') })],
      sites: [site('shanghai', { paused: true })],
      pausedAll: true,
    },
    'Synchronisation with shanghai is paused, so shop/payments 1.0.0 does not arrive.',
    'syncer resume',
  ],
  [
    'its site silent, its copies kept',
    'payments',
    { instances: [found('shanghai', 'kept')], sites: [site('shanghai', silent)] },
    'shanghai has been silent for 4 min: shop/payments 1.0.0 is still listed here, but may have stopped there.',
    'syncer status',
  ],
  [
    'its site silent for so long that its copies were removed',
    'payments',
    {
      decisions: [decided(because('policy-over', { cluster: 'shanghai', policy: 'grace' }))],
      sites: [site('shanghai', silent)],
    },
    'shanghai has been silent for 4 min, so its copies of payments were removed.',
    'syncer status',
  ],
  [
    'gone an hour ago',
    'payments',
    { decisions: [decided(because('tombstone'))], services: [known('shanghai', { instances: 0 })] },
    `shanghai offered payments until ${timeOfDay(minutesAgo(60), say, nowMs, '-second')}, and no site offers it here now.`,
    'syncer activity --service payments',
  ],
  [
    'never there',
    'ledger',
    { services: [known('shanghai')] },
    'No site offers ledger here, and there is no record of it. If it runs at another site, ask there: an export rule may keep it from this site.',
    'syncer services',
  ],
  [
    'another spelling',
    'paymnets',
    { services: [known('shanghai')] },
    'No site offers paymnets; the nearest name is payments.',
    'syncer why payments',
  ],
  [
    'another case',
    'Payments',
    { services: [known('shanghai')] },
    'Payments is written payments; upper and lower case make a difference here.',
    'syncer why payments',
  ],
  [
    'another environment',
    'payments (production)',
    { services: [known('shanghai', { environment: 'testing' })] },
    'payments is not offered in production, but in testing.',
    "syncer why 'payments testing'",
  ],
  [
    'another version',
    'payments 2.0.0',
    { services: [known('shanghai'), known('wuhan', { version: '1.1.0' })] },
    'There is no version 2.0.0 of payments, but 1.0.0, 1.1.0.',
    "syncer why 'payments 1.0.0'",
  ],
  [
    'another name, by a rule here',
    'payments',
    { services: [known('shanghai', { name: 'pay', origin: key(), rule: 'short names' })] },
    'payments of shanghai is called pay here, by the rule “short names”.',
    'syncer why pay',
  ],
  [
    'registered with a loopback address',
    'payments',
    {
      instances: [
        found('beijing', 'native', { endpoint: 'rest://127.0.0.1:9' }),
        found('shanghai', 'in-sync', {
          endpoint: 'rest://127.0.0.1:9',
          unreachable: because('reach-nobody', { host: '127.0.0.1' }),
        }),
      ],
    },
    'shop/payments 1.0.0 has registered rest://127.0.0.1:9, which only its own machine can reach. It must register its network address.',
    'syncer instances payments',
  ],
  [
    'an address that was tried from here',
    'payments',
    {
      instances: [
        found('shanghai', 'in-sync', {
          unreachable: because('reach-refused', { endpoint: 'rest://10.0.0.7:8080' }),
        }),
      ],
    },
    'shop/payments 1.0.0 of shanghai cannot be called from here: rest://10.0.0.7:8080 refuses connections.',
    'syncer instances payments',
  ],
  [
    'a loopback address that nobody registered',
    'http://localhost:8080/health',
    {},
    'localhost:8080 is a loopback address: it never leads to another machine.',
    'syncer services',
  ],
  [
    'a Service that only its own cluster can call',
    'payments',
    { services: [known('beijing')], registry: registry({ unreachable: ['shop/payments'] }) },
    'shop/payments is here, but no address is known at which other sites could call it. Give its Service an external address, or set registry.options.address to pod if they have a route to the pods.',
    'syncer status',
  ],
  [
    'a folder that the syncer may not read',
    'payments',
    { sites: [site('wuhan')], registry: registry({ unreadable: ['/a', '/services/payments'] }) },
    'The syncer may not read /services/payments in the registry here, and payments may be there. Grant its account that permission, or set another account in registry.credentials.',
    'syncer status',
  ],
  [
    'a layout that the syncer may not read',
    'payments',
    { sites: [site('wuhan')], registry: registry({ unreadable: ['/services'] }) },
    'The syncer may not read /services in the registry here, and payments may be there. Grant its account that permission, or set another account in registry.credentials.',
    'syncer status',
  ],
  [
    'a removal that waits for a person',
    'payments',
    { instances: [found('shanghai', 'held')] },
    'shanghai no longer lists 1 instance of shop/payments 1.0.0. You decide whether the copies here are removed.',
    'syncer held list --cluster shanghai',
  ],
  [
    'refused by the registry',
    'payments',
    {
      instances: [
        found('shanghai', 'left-out', {
          reason: because('failed-quota', { detail: 'no quota for instances' }),
        }),
      ],
    },
    'The registry here refused shop/payments 1.0.0 of shanghai: no quota for instances',
    'syncer activity --service payments',
  ],
  [
    'left out because of a conflict',
    'payments',
    {
      instances: [
        found('shanghai', 'left-out', {
          reason: because('endpoint-of-cluster', {
            cluster: 'wuhan',
            endpoint: 'rest://10.0.0.7:80',
          }),
        }),
      ],
    },
    'shop/payments 1.0.0 of shanghai is left out, because wuhan already provides rest://10.0.0.7:80.',
    'syncer why rest://10.0.0.7:80',
  ],
  [
    'none of its instances UP',
    'payments',
    {
      instances: [
        found('shanghai', 'in-sync', { status: 'DOWN' }),
        found('beijing', 'native', { status: 'STARTING' }),
      ],
    },
    'None of the 2 instances of shop/payments 1.0.0 is UP: they are registered as DOWN, STARTING.',
    'syncer instances payments',
  ],
  [
    'the registry here unreachable',
    'payments',
    {
      instances: [found('beijing', 'native')],
      registry: {
        ...factsOf('').registry,
        condition: { state: 'unknown', reason: 'unreachable', detail: 'ECONNREFUSED' },
      },
    },
    'The registry at http://10.0.0.1:30100 has not been readable for 2 min, so its content is unknown.',
    'syncer doctor',
  ],
  [
    'a site that is not read yet',
    'payments',
    { sites: [site('wuhan'), site('shanghai', { isWhole: false })] },
    'shanghai is still being read, so it is not known yet whether it offers payments.',
    'syncer status --watch',
  ],
  [
    'a site that is too large',
    'payments',
    { sites: [site('shanghai', { isWhole: false, excess: { records: 9, room: 5 } })] },
    'shanghai may offer payments, but it has more instances than this syncer has memory for.',
    'syncer status',
  ],
  [
    'being written now',
    'payments',
    { instances: [found('shanghai', 'pending', { reason: because('not-written') })] },
    'shop/payments 1.0.0 of shanghai is just being written; 3 writes wait.',
    'syncer status --watch',
  ],
  [
    'being removed now',
    'payments',
    { instances: [found('shanghai', 'pending', { reason: because('tombstone') })] },
    'shop/payments 1.0.0 of shanghai is about to be removed here: removed at its origin.',
    'syncer activity --service payments',
  ],
  [
    'a silent site that may have it',
    'payments',
    { sites: [site('wuhan'), site('shanghai', silent)] },
    'No site that answers offers payments. shanghai does not answer, and may have it.',
    'syncer status',
  ],
  [
    'its site closed by a person',
    'payments',
    { decisions: [decided(because('retired', { cluster: 'shanghai' }))], sites: [site('wuhan')] },
    'The site shanghai was retired, and payments was removed with it.',
    'syncer retire shanghai --undo',
  ],
  [
    'all copies withdrawn',
    'payments',
    { withdrawn: true, services: [known('shanghai')] },
    'All copies were withdrawn from this registry, including payments.',
    'syncer withdraw --undo',
  ],
  [
    'no other site',
    'payments',
    { sites: [] },
    'No application here has registered payments, and no other site is connected.',
    'syncer status',
  ],
  [
    'no instance of it running',
    'payments',
    { services: [known('shanghai', { instances: 0 })] },
    'payments is known at shanghai, but no instance of it is registered.',
    'syncer services payments',
  ],
  [
    'an address of a service with another name',
    'payments 10.0.0.7:8080',
    { instances: [found('shanghai', 'in-sync', { key: { name: 'billing' } })] },
    '10.0.0.7:8080 belongs to billing, not to payments.',
    'syncer why billing',
  ],
  [
    'an address with another port',
    '10.0.0.7:9090',
    { instances: [found('shanghai', 'in-sync')] },
    'Nothing is registered at 10.0.0.7:9090; payments is at rest://10.0.0.7:8080.',
    'syncer why payments',
  ],
  [
    'an address that nobody registered',
    '10.0.0.9:8080',
    {},
    'No instance of this site, and none that another site offers here, has the address 10.0.0.9:8080.',
    'syncer services',
  ],
];

describe('why something cannot be reached', () => {
  it.each(situations)('%s', (_name, asked, more, sentence, command) => {
    const facts = factsOf(asked, more);
    const answer = answerWhy(facts);
    expect(renderText(answer.sentence, say, nowMs)).toBe(sentence);
    expect(commandOf(answer.action, facts.question.name, facts.cluster)).toBe(command);
  });

  it('names the service of an application that has a problem', () => {
    const down = found('shanghai', 'in-sync', { status: 'DOWN', key: { name: 'stock' } });
    const { code, action } = answerWhy(
      factsOf('shop', { instances: [found('beijing', 'native'), down] }),
    );
    expect([code, action.target]).toEqual(['down', 'stock']);
  });

  it('counts only the instances that have come back after a loss', () => {
    const lost = found('beijing', 'native', { endpoint: 'rest://10.0.0.8:8080' });
    const instances = [lost, found('beijing', 'native')];
    const facts = factsOf('payments', { ...traced(lost, { lostMs: nowMs }), instances });
    const texts = [answerWhy(facts).sentence, siteLines(facts)[0]!.text];
    expect(texts.map((text) => renderText(text, say, nowMs))).toEqual([
      expect.stringContaining('is here and UP at rest://10.0.0.7:8080.'),
      'its registry has lost 1 instance; 1 listed, 1 UP',
    ]);
  });

  it('prefers what consumers get to what is left out', () => {
    const reason = because('excluded', { rule: 'no-pay' });
    const instances = [found('wuhan', 'left-out', { reason }), found('shanghai', 'in-sync')];
    expect(answerWhy(factsOf('payments', { instances })).code).toBe('here');
  });
});
