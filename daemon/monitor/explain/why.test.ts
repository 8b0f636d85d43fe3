// Each situation in which people ask about instances that are known here, with the answer and the suggested command.

import { describe, expect, it } from 'vitest';
import { renderText, timeOfDay } from '../../../proto/status/health.ts';
import { because } from '../../model/reason.ts';
import { offeredToOf } from '../../sync/rules/audience.ts';
import type { InstanceRow, Trace } from '../../sync/types.ts';
import {
  factsOf,
  found,
  known,
  minutesAgo,
  nowMs,
  registry,
  say,
  silent,
  site,
} from './facts.fixture.ts';
import { siteLines } from './sites.ts';
import { answerTo, type Situation } from './situation.fixture.ts';
import { answerWhy } from './why.ts';

const wiped = registry({ condition: { state: 'unknown', reason: 'suspicious-loss', detail: '' } });
const unsure = (originReason: string) =>
  site('shanghai', { originHealth: 'unknown', originReason });
const traced = (row: InstanceRow, trace: Trace) => ({
  instances: [row],
  traces: new Map([[row, trace]]),
});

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
    'The registry here may have lost data, so it is not known whether it still lists shop/payments 1.0.0.',
    'syncer status',
  ],
  [
    'a copy whose origin has lost its data',
    'payments',
    {
      instances: [found('shanghai', 'in-sync')],
      sites: [unsure('suspicious-loss: 20 instances are missing')],
    },
    'shop/payments 1.0.0 is listed here as UP, but the registry of shanghai may have lost data, so it may have stopped there.',
    'syncer status',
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
    'a removal that waits for a person',
    'payments',
    { instances: [found('shanghai', 'held')] },
    'shanghai no longer lists 1 instance of shop/payments 1.0.0, but consumers here still get it. You decide whether the copies here are removed.',
    'syncer held list --site shanghai',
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
    'being written now',
    'payments',
    { instances: [found('shanghai', 'pending', { reason: because('not-written') })] },
    'shop/payments 1.0.0 of shanghai is being written; 3 writes wait.',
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
];

describe('why something cannot be reached', () => {
  it.each(situations)('%s', (_name, asked, more, sentence, command) => {
    expect(answerTo(asked, more)).toEqual({ sentence, command });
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

it('neither counts nor calls well an instance that has left, and whose removal is refused', () => {
  const reason = because('failed-rights', { detail: 'HTTP 403' });
  const running = found('shanghai', 'in-sync');
  const facts = factsOf('payments', {
    instances: [running, { ...found('shanghai', 'pending', { reason }), hasLeft: true }],
  });
  expect(answerWhy(facts)).toMatchObject({ code: 'leaving', sentence: { key: 'why.not-removed' } });
  expect(siteLines(facts)).toEqual(siteLines({ ...facts, instances: [running] }));
});
