import { expect, it } from 'vitest';
import { applicationAgent } from '../../support/application.ts';
import type { PastChange } from '../../support/checker/history.ts';
import type { Step } from '../history.ts';
import { payOfOslo, threeSites } from '../model/model.fixture.ts';
import { play } from '../operations/index.ts';
import { WriteChecker } from './writes.ts';

function startChecker(isUninvited = false) {
  const model = threeSites({ isUninvited });
  const checker = new WriteChecker(model);
  checker.allow();
  return {
    checker,
    step(step: Step) {
      play(model, step);
      checker.allow();
    },
    /** Lets a registry list an instance of its own. */
    registerAt(registry: string) {
      const { endpoint } = model.instances.find(({ site }) => site === registry)!;
      const instance = { instanceId: 'own', endpoints: [endpoint] };
      this.write(registry, 'instance-registered', { who: applicationAgent, instance });
    },
    write(registry: string, kind: string, rest: Partial<PastChange> = {}, instanceId = 'i') {
      const instance = { instanceId, endpoints: [payOfOslo(model).endpoint] };
      const change = { seq: 1, atMs: 0, kind, cause: 'call', who: 'syncer', what: '', instance };
      return checker.judge(registry, { ...change, ...rest })?.kind;
    },
  };
}

it('reports a write to what an application has registered', () => {
  const pool = startChecker();
  expect(pool.write('oslo', 'instance-updated', { who: applicationAgent })).toBeUndefined();
  expect(pool.write('oslo', 'instance-updated')).toBe('touched:instance');
  pool.write('oslo', 'service-created', { who: applicationAgent, serviceId: 's' });
  expect(pool.write('oslo', 'service-removed', { serviceId: 's' })).toBe('touched:service');
});

it('reports a copy of a running instance that is removed or expires', () => {
  const pool = startChecker();
  expect(pool.write('lima', 'instance-registered')).toBeUndefined();
  expect(pool.write('lima', 'instance-removed')).toBe('false-removal:deleted');
  expect(pool.write('lima', 'instance-removed', { cause: 'lease-ended' })).toBe(
    'false-removal:expired',
  );
});

it('accepts a removal as long as consumers find the instance under another id', () => {
  const pool = startChecker();
  pool.write('lima', 'instance-registered');
  pool.write('lima', 'instance-registered', {}, 'next-i');
  expect(pool.write('lima', 'instance-removed')).toBeUndefined();
  expect(pool.write('lima', 'instance-removed', {}, 'next-i')).toBe('false-removal:deleted');
});

it('accepts the removal of a fallback, but only beside another instance', () => {
  const pool = startChecker();
  pool.registerAt('lima');
  expect(pool.write('lima', 'instance-removed')).toBe('false-removal:deleted');
  pool.step({ do: 'cut-off', at: 'oslo' });
  expect(pool.write('lima', 'instance-removed')).toBeUndefined();
  expect(pool.write('lima', 'instance-removed', { cause: 'lease-ended' })).toBe(
    'false-removal:expired',
  );
  expect(pool.write('rome', 'instance-removed')).toBe('false-removal:deleted');
});

it('accepts a removal by a rule that has ended, until the pool has recovered', () => {
  const pool = startChecker();
  pool.step({ do: 'export-rule', at: 'oslo', value: 'exclude' });
  pool.step({ do: 'config-back', at: 'oslo' });
  expect(pool.write('lima', 'instance-removed')).toBeUndefined();
  pool.checker.recovered();
  expect(pool.write('lima', 'instance-removed')).toBe('false-removal:deleted');
});

it('accepts a copy that was on its way when a rule came, but none of a later instance', () => {
  const pool = startChecker();
  pool.step({ do: 'export-rule', at: 'oslo', value: 'to', other: 'rome' });
  expect(pool.write('lima', 'instance-registered')).toBeUndefined();
  pool.step({ do: 'register', at: 'oslo', value: 'pay' });
  expect(pool.write('lima', 'instance-registered')).toBe('leak:export-rule');
  expect(pool.write('rome', 'instance-registered')).toBeUndefined();
});

it('reports any copy at a site that was not invited', () => {
  expect(startChecker(true).write('lima', 'instance-registered')).toBe('leak:membership');
});

it('knows a copy at the address of its syncer, which needs a request for calls', () => {
  const pool = startChecker();
  const properties = { registeredAt: payOfOslo(threeSites()).endpoint };
  const instance = { instanceId: 'i', endpoints: ['rest://198.18.2.2:21000'], properties };
  expect(pool.write('lima', 'instance-registered', { instance })).toBe('call:unrequested');
  pool.step({ do: 'request-calls', at: 'lima', other: 'oslo' });
  expect(pool.write('lima', 'instance-registered', { instance })).toBeUndefined();
  expect(pool.write('lima', 'instance-removed', { instance })).toBe('false-removal:deleted');
});
