import { expect, it } from 'vitest';
import { because } from '../../model/reason.ts';
import { factsOf, found } from './facts.fixture.ts';
import { answerTo } from './situation.fixture.ts';
import { answerWhy } from './why.ts';

const reason = because('view-other-app', { own: 'shop', used: 'bank' });
const view = { name: 'payments', differences: [{ kind: 'invisible', reason }] } as const;
const instances = [{ ...found('shanghai', 'in-sync'), view }];

it('says that no application finds the copy, and not to check the network', () => {
  expect(answerTo('payments', { instances })).toEqual({
    sentence:
      'shop/payments 1.0.0 of shanghai is here and UP, but no application registered here finds it. The copies are in the app shop, and ServiceCenter hides them from other apps, such as bank.',
    command: 'syncer status',
  });
});

it('has a code of its own', () => {
  expect(answerWhy(factsOf('payments', { instances })).code).toBe('invisible');
});
