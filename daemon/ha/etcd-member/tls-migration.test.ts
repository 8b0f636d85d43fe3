import fc from 'fast-check';
import { expect, it } from 'vitest';
import { nextStep, type ReplicaFacts } from './tls-migration.ts';

const ready = (node: string, more: Partial<ReplicaFacts> = {}): ReplicaFacts => ({
  node,
  lacks: undefined,
  answers: true,
  trustsAll: true,
  isEncrypted: false,
  ...more,
});

it.each([
  [{ lacks: 'version' }, 'version'],
  [{ lacks: 'certificate' }, 'certificate'],
  [{ answers: false }, 'away'],
  [{ trustsAll: false }, 'turn'],
] as const)('waits for a replica with %j, and names it', (facts, reason) => {
  const step = nextStep(ready('a'), [ready('b'), ready('c', facts)], false);
  expect(step).toEqual({ type: 'wait', reason, nodes: ['c'] });
});

it('ends from any state and in any order, and never encrypts a member that another cannot dial', () => {
  const starts = fc.array(fc.boolean(), { minLength: 2, maxLength: 3 });
  fc.assert(
    fc.property(starts, fc.infiniteStream(fc.nat()), (trusts, choices) => {
      const choose = <One>(all: readonly One[]): One =>
        all[(choices.next().value as number) % all.length]!;
      let replicas = trusts.map((trustsAll, at) => ready(`r${at}`, { trustsAll }));
      let leader = choose(replicas).node;
      let handOvers = 0;
      while (replicas.some(({ isEncrypted }) => !isEncrypted)) {
        const possible = replicas
          .filter(({ isEncrypted }) => !isEncrypted)
          .map((own) => ({ own, others: replicas.filter((one) => one !== own) }))
          .map((at) => ({ ...at, step: nextStep(at.own, at.others, at.own.node === leader) }))
          .filter(({ step }) => step.type !== 'wait');
        expect(possible).not.toEqual([]);
        const { own, others, step } = choose(possible);
        const isEncrypted = step.type === 'encrypt';
        expect(isEncrypted ? others.every((one) => one.trustsAll) : !own.trustsAll).toBe(true);
        replicas = [...others, { ...own, trustsAll: true, isEncrypted }];
        if (own.node !== leader) continue;
        leader = choose(others).node;
        handOvers += 1;
      }
      expect(handOvers).toBeLessThanOrEqual(2);
    }),
  );
});
