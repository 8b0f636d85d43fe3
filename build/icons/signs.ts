// The signs of the sites in the tray's menu, with the shapes and colours of renderer/components/Sign.svelte.

const palettes = {
  'on-light': {
    good: '#12733f',
    busy: '#0b5cc4',
    warn: '#bd7200',
    bad: '#b92620',
    idle: '#414955',
    cut: '#ffffff',
  },
  'on-dark': {
    good: '#5ccb8d',
    busy: '#82b4ff',
    warn: '#f3b74f',
    bad: '#ff9088',
    idle: '#c0c6d1',
    cut: '#121419',
  },
} as const;

type Palette = Readonly<Record<keyof (typeof palettes)['on-light'], string>>;

function shapesOf({ good, busy, warn, bad, idle, cut }: Palette): Readonly<Record<string, string>> {
  const line = (d: string, colour = cut): string =>
    `<path d="${d}" fill="none" stroke="${colour}" stroke-width="1.6"/>`;
  const solid = (d: string, colour: string, rounding = 0): string =>
    `<path d="${d}" fill="${colour}" stroke="${colour}" stroke-width="${rounding}"/>`;
  const ring = (colour: string, dashes = 'none'): string =>
    `<circle cx="8" cy="8" r="6.3" fill="none" stroke="${colour}" stroke-width="1.5" stroke-dasharray="${dashes}"/>`;
  return {
    good: `<circle cx="8" cy="8" r="7" fill="${good}"/>${line('m5 8.2 2.1 2.1L11 6')}`,
    busy: ring(busy) + solid('M8 4a4 4 0 0 1 0 8z', busy),
    warn: solid('M8 2.2 14.4 13.6H1.6z', warn, 2) + line('M8 6v3.2M8 11.8v.01'),
    held:
      solid('M4.2 4.2h7.6v7.6H4.2z', warn, 6) + line('M8 4v4.6M5.9 6.8 8 8.9l2.1-2.1M4.8 11.6h6.4'),
    silent: solid('M8 1.3 14.7 8 8 14.7 1.3 8z', bad, 2) + line('M5.2 8h5.6'),
    bad:
      solid('M5.1 1h5.8L15 5.1v5.8L10.9 15H5.1L1 10.9V5.1z', bad) +
      line('m5.7 5.7 4.6 4.6m0-4.6-4.6 4.6'),
    paused: solid('M4.2 3.5h1.4v9H4.2zM10.4 3.5h1.4v9h-1.4z', idle, 2),
    off: ring(idle) + line('m3.7 12.3 8.6-8.6', idle),
    unknown: ring(idle, '1.8 3.15'),
  };
}

/** SVGs by the names of their files. */
export const signSvgs: ReadonlyMap<string, string> = new Map(
  Object.entries(palettes).flatMap(([variant, palette]) =>
    Object.entries(shapesOf(palette)).map(([tone, body]) => [
      `sign-${tone}-${variant}`,
      `<svg xmlns="http://www.w3.org/2000/svg" viewBox="-1 -1 18 18" stroke-linecap="round" stroke-linejoin="round">${body}</svg>\n`,
    ]),
  ),
);
