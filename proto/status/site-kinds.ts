// The states that another site can be in. Their words are below `health.site.word`.

/**
 * The states with their tones, in the order of lists: what waits for a person comes first.
 * `error` and `warning` are for conditions that no other state describes.
 */
export const siteTones = {
  held: 'held',
  refused: 'bad',
  error: 'bad',
  silent: 'silent',
  unreachable: 'silent',
  unheard: 'silent',
  stopped: 'warn',
  'registry-down': 'warn',
  'registry-incomplete': 'warn',
  'registry-unknown': 'warn',
  'refused-there': 'warn',
  'one-way': 'warn',
  foreign: 'warn',
  differs: 'warn',
  'differs-there': 'warn',
  warning: 'warn',
  paused: 'paused',
  'paused-there': 'paused',
  unknown: 'unknown',
  connecting: 'busy',
  'catching-up': 'busy',
  away: 'off',
  left: 'off',
  expelled: 'off',
  retired: 'off',
  'in-sync': 'good',
} as const;

export type SiteKind = keyof typeof siteTones;
export type SiteTone = (typeof siteTones)[SiteKind];

const tones: readonly string[] = 'bad silent held warn unknown paused busy off good'.split(' ');

/** Orders tones, the worst first. */
export function compareTones(a: SiteTone, b: SiteTone): number {
  return tones.indexOf(a) - tones.indexOf(b);
}
