// The pauses that the page and the tray offer.

import { nextMorningMs } from '../text/next-morning.ts';

export const pauseDirections = ['import', 'both'] as const;
export type PauseDirection = (typeof pauseDirections)[number];

/** Each returns the end of a pause that begins now. */
const ends = {
  hour: () => Date.now() + 3_600_000,
  morning: () => nextMorningMs(Date.now()),
  resumed: () => undefined,
};

export const pauseChoices = pauseDirections.flatMap((direction) =>
  (['hour', 'morning', 'resumed'] as const).map((end) => ({ direction, end, untilMs: ends[end] })),
);
