// What reading costs the registry, as the values of a message.

import type { Registry } from '../gen/syncer/control/v1/control.ts';

type Figures = Pick<Registry, 'readShare' | 'maxReadShare' | 'readDelayMs' | 'readCapped'>;

/** The share in use has two significant digits, so that a small one does not read as 0. */
export function readLoadValues({ readShare, maxReadShare, readDelayMs, readCapped }: Figures) {
  return {
    known: readShare === undefined ? 'no' : 'yes',
    percent: Number((100 * (readShare ?? 0)).toPrecision(2)),
    limited: maxReadShare === undefined ? 'no' : 'yes',
    limit: 100 * (maxReadShare ?? 0),
    delay: { durationMs: readDelayMs ?? 0 },
    capped: readCapped === true ? 'yes' : 'no',
  };
}
