import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { renderText } from '../../../proto/status/health.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import { because, verbatim } from '../../model/reason.ts';
import type { UnknownReason } from '../../registry/driver.ts';
import { judgeAbsences, mayRemove, removalCause, type RemovalEvidence } from './guard.ts';

const evidence: fc.Arbitrary<RemovalEvidence> = fc.record({
  cluster: fc.constant('b'),
  leftOut: fc.option(
    fc.record({
      code: fc.constantFrom('import-rule', 'conflict', 'expired', 'unreadable', 'echo'),
      reason: fc.constant(verbatim('because')),
    }),
    { nil: undefined },
  ),
  replacement: fc.option(
    fc.record({ keyText: fc.constant('key'), where: fc.constant('there'), present: fc.boolean() }),
    {
      nil: undefined,
    },
  ),
  takenOver: fc.option(
    fc.record({ cluster: fc.constant('c'), endpoint: fc.constant('rest://a:1') }),
    { nil: undefined },
  ),
  live: fc.boolean(),
  removal: fc.option(
    fc.record({ proof: fc.constantFrom('tombstone', 'absence'), revision: fc.nat() }),
    { nil: undefined },
  ),
  current: fc.boolean(),
  provesAbsence: fc.boolean(),
  absence: fc.constantFrom('present', 'kept', 'quarantined', 'expired'),
  wasHeard: fc.boolean(),
  policy: fc.constantFrom('keep', 'drop', 'grace', 'quarantine'),
});

describe('removalGround', () => {
  it('takes absence as proof only from a complete export of a healthy, present peer', () => {
    fc.assert(
      fc.property(evidence, (each) => {
        if (removalCause(each).kind !== 'absence') return;
        expect(each).toMatchObject({ provesAbsence: true, absence: 'present', live: false });
      }),
    );
  });

  it('keeps what the peer exports, unless a local decision or an expired policy removes it', () => {
    fc.assert(
      fc.property(evidence, (each) => {
        if (!each.live) return;
        expect(['unproven', 'decision', 'expired']).toContain(removalCause(each).kind);
        const decided = each.leftOut !== undefined || each.replacement?.present === true;
        if (!decided) expect(removalCause(each).kind).toBe('unproven');
      }),
    );
  });

  it('ignores a tombstone that a newer registration may have overtaken', () => {
    fc.assert(
      fc.property(evidence, (each) => {
        const cause = removalCause({ ...each, live: false, leftOut: undefined });
        if (cause.kind === 'tombstone') expect(each.current).toBe(true);
      }),
    );
  });

  it('keeps a copy until its replacement is there', () => {
    const moved: RemovalEvidence = {
      cluster: 'b',
      leftOut: undefined,
      replacement: { keyText: 'key', where: 'there', present: false },
      takenOver: undefined,
      live: true,
      removal: undefined,
      current: true,
      provesAbsence: true,
      absence: 'present',
      wasHeard: true,
      policy: 'keep',
    };
    expect(removalCause(moved).kind).toBe('unproven');
    const arrived = { ...moved, replacement: { keyText: 'key', where: 'there', present: true } };
    expect(removalCause(arrived).kind).toBe('decision');
  });
});

it('never removes the copies of a site that never connected: another syncer may renew them', () => {
  fc.assert(
    fc.property(evidence, (each) => {
      const silent = { ...each, absence: 'expired', wasHeard: false } as const;
      const unheard = {
        ...silent,
        leftOut: undefined,
        replacement: undefined,
        removal: undefined,
        takenOver: undefined,
      };
      expect(removalCause(unheard).kind).toBe('unproven');
    }),
  );
});

it('names the policy whose time has run out', () => {
  fc.assert(
    fc.property(evidence, (each) => {
      const silent = { ...each, absence: 'expired', wasHeard: true, live: false } as const;
      const { kind, reason } = removalCause({
        ...silent,
        leftOut: undefined,
        replacement: undefined,
        takenOver: undefined,
        removal: undefined,
      });
      expect(kind).toBe('expired');
      expect(reason).toEqual(because('policy-over', { cluster: 'b', policy: each.policy }));
    }),
  );
});

describe('judgeAbsences', () => {
  const limits = { share: 0.2, count: 50, windowSeconds: 60 };

  it('never allows more removals than the limits', () => {
    fc.assert(
      fc.property(fc.nat(120), fc.nat(1000), (lost, copies) => {
        if (judgeAbsences({ lost, copies, limits }) !== undefined) return;
        expect(lost).toBeLessThanOrEqual(limits.count);
        if (copies > 0 && lost > 1) expect(lost / copies).toBeLessThanOrEqual(limits.share);
      }),
    );
  });

  it('allows a single absence, whatever its share of a small peer', () => {
    expect(judgeAbsences({ lost: 1, copies: 1, limits })).toBeUndefined();
  });

  it('reports how many copies vanished, and in what time', () => {
    const reason = judgeAbsences({ lost: 60, copies: 212, limits });
    expect(renderText(reason!, createTranslator('en'), 0)).toBe(
      '60 of 212 copies (28 %) vanished within 1 min, without being reported as removed',
    );
  });
});

describe('mayRemove', () => {
  const unknown = (reason: UnknownReason) => ({ state: 'unknown', reason, detail: '' }) as const;
  const proven = { kind: 'tombstone', reason: verbatim('seen leaving') } as const;
  const missing = { kind: 'absence', reason: verbatim('missing') } as const;

  it('allows proven removals while an answering registry is unsure of its content', () => {
    for (const reason of ['differing-nodes', 'waiting-for-owners', 'suspicious-loss'] as const) {
      expect(mayRemove(unknown(reason), proven)).toBe(true);
      expect(mayRemove(unknown(reason), missing)).toBe(false);
      expect(mayRemove(unknown(reason))).toBe(false);
    }
  });

  it('allows no removal from a registry that does not answer', () => {
    for (const reason of ['starting', 'unreachable', 'bad-answer'] as const) {
      expect(mayRemove(unknown(reason), proven)).toBe(false);
    }
  });
});
