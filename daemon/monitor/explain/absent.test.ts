// Each situation in which people ask about something that is not here, with the answer and the suggested command.

import { describe, expect, it } from 'vitest';
import { timeOfDay } from '../../../proto/status/health.ts';
import { because } from '../../model/reason.ts';
import {
  decided,
  key,
  known,
  minutesAgo,
  nowMs,
  registry,
  say,
  silent,
  site,
} from './facts.fixture.ts';
import { answerTo, type Situation } from './situation.fixture.ts';

const wiped = registry({ condition: { state: 'unknown', reason: 'suspicious-loss', detail: '' } });
const unsure = (originReason: string) =>
  site('shanghai', { originHealth: 'unknown', originReason });
const rewritten = {
  service: key(),
  rule: 'nat',
  here: 'rest://10.91.0.45:8080',
  there: 'rest://172.16.0.45:8080',
};

const situations: readonly Situation[] = [
  [
    'no longer offered by a site that answers, which may be its rule',
    'payments',
    { decisions: [decided(because('tombstone'))] },
    `shanghai no longer offers payments to this site, and its last copy here was removed at ${timeOfDay(minutesAgo(60), say, nowMs, '-second')}. It is gone there, or an export rule there now keeps it from this site: ask at shanghai.`,
    'syncer activity --service payments',
  ],
  [
    'unknown to a syncer that started after the loss',
    'payments',
    { registry: wiped },
    `Nothing is known about payments, but the registry here has probably lost data, as noticed at ${timeOfDay(minutesAgo(2), say, nowMs)}. If the application runs at this site, it has not registered again.`,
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
    'kept back by a rule there',
    'payments',
    { sites: [site('wuhan'), site('shanghai', { withholds: true })] },
    'shanghai has payments, but an export rule there keeps it from other sites.',
    'syncer why payments',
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
    `No site offers payments here now. Its last copy from shanghai was removed at ${timeOfDay(minutesAgo(60), say, nowMs, '-second')}.`,
    'syncer activity --service payments',
  ],
  [
    'removed after an operator approved it',
    'payments',
    { decisions: [decided(because('person-approved'))] },
    `shanghai no longer listed payments, and an operator approved the held removal of its copies here. The last was removed at ${timeOfDay(minutesAgo(60), say, nowMs, '-second')}.`,
    'syncer activity --service payments',
  ],
  [
    'without instances, for a reason that is not recorded',
    'payments',
    { stateOf: () => ({ health: 'down', instances: 0, up: 0, kept: 0 }) },
    'Consumers here find no instance of payments: the last one has deregistered or expired, or its registry has lost it.',
    'syncer services payments',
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
    'There is no version 2.0.0 of payments, only 1.0.0, 1.1.0.',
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
    'an address that nobody registered',
    '10.0.0.9:8080',
    {},
    'No instance of this site, and none that another site offers here, has the address 10.0.0.9:8080.',
    'syncer services',
  ],
];

describe('why something is not here', () => {
  it.each(situations)('%s', (_name, asked, more, sentence, command) => {
    expect(answerTo(asked, more)).toEqual({ sentence, command });
  });
});
