// The health of a service in words, the same on the page and on the command line.

import type { MatrixRow } from '../gen/syncer/control/v1/service_matrix.ts';
import type { Translate } from '../text/translate.ts';

type HealthTone = 'bad' | 'warn' | 'unknown' | 'good' | 'off';

const tones: Readonly<Record<string, HealthTone>> = {
  down: 'bad',
  missing: 'bad',
  unreachable: 'warn',
  doubtful: 'warn',
  differs: 'warn',
  partial: 'warn',
  kept: 'off',
  empty: 'off',
  well: 'good',
  'left-out': 'off',
};

export function healthTone(health: string): HealthTone {
  return tones[health] ?? 'unknown';
}

/** Returns what consumers here find: "0 of 3 up", "30 up, 6 kept". */
export function foundText(
  { health, instances, up, kept }: Pick<MatrixRow, 'health' | 'instances' | 'up' | 'kept'>,
  translate: Translate,
): string {
  // Message branches cannot contain hyphens.
  return translate('health.service.found', {
    health: health.replace('-', '_'),
    instances,
    up,
    kept,
    down: instances - up - kept,
  });
}
