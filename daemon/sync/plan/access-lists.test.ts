import { expect, it } from 'vitest';
import type { Service } from '../../model/service.ts';
import type { LocalService } from '../local/local-view.ts';
import { blankService } from '../rules/copy.ts';
import { copiesUnderList, isListOutdated } from './access-lists.ts';
import type { Contribution } from './desired.ts';

const admitting = (pattern: string): Service => ({
  ...blankService,
  accessList: { rules: [{ type: 'WHITE', attribute: 'ServiceName', pattern }], isOptional: false },
});
const from = (cluster: string, service: Service) =>
  ({ peer: { cluster }, service }) as unknown as Contribution;
const here = (service: Service, madeBy?: string) =>
  ({ service, madeBy, natives: new Map() }) as unknown as LocalService;
const payroll = from('a', admitting('hr'));

it.each([
  ['a new service', undefined, [], 'all'],
  [
    'a new service that another site has without the list',
    undefined,
    [from('b', blankService)],
    'none',
  ],
  ['an application’s service with the same list', here(admitting('hr')), [], 'all'],
  ['an application’s service without it', here(blankService), [], 'none'],
  ['another site’s service with another list', here(admitting('shop'), 'b'), [], 'none'],
  ['its own service, until the list is written', here(blankService, 'a'), [], 'present'],
] as const)('decides about the copies in %s', (_what, local, others, expected) => {
  expect(copiesUnderList(payroll, local, [payroll, ...others])).toBe(expected);
});

it('removes a copied list with its original, but keeps one that a person has set here', () => {
  const copied = { ...admitting('hr'), properties: { 'syncer-access-list': 'copied' } };
  expect(isListOutdated(copied, admitting('hr'))).toBe(false);
  expect(isListOutdated(copied, blankService)).toBe(true);
  expect(isListOutdated(admitting('hr'), blankService)).toBe(false);
});
