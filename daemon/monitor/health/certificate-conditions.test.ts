import { describe, expect, it } from 'vitest';
import type { HealthCode } from '../../../proto/status/condition-table.ts';
import { codes, nowMs } from './input.fixture.ts';

describe('certificates', () => {
  const dayMs = 86_400_000;
  const ending = (days: number, life: number): HealthCode[] =>
    codes(
      {},
      {
        certificates: [
          {
            key: 'tls.cert',
            file: '/etc/syncer/own.pem',
            beginMs: nowMs - (life - days) * dayMs,
            endMs: nowMs + days * dayMs,
          },
        ],
      },
    );

  it('are spoken of near their end, long-lived and short-lived ones', () => {
    expect(ending(20, 365)).toEqual([]);
    expect(ending(13, 365)).toEqual(['certificate-ending']);
    expect(ending(-1, 365)).toEqual(['certificate-ended']);
    // Not yet valid.
    expect(ending(366, 365)).toEqual(['certificate-early']);
    // Renewed every day at two thirds of its validity.
    expect(ending(0.3, 1)).toEqual([]);
    expect(ending(0.1, 1)).toEqual(['certificate-ending']);
  });
});
