// The figures of all sites at one moment, as one stored value. A new sample is therefore one small write, however many
// sites there are, and is never written again.

/** `in` is from the site to here, and `out` from here to the site. `undefined` figures were not measured. */
export interface SiteFigures {
  readonly delayInMs: number | undefined;
  readonly delayOutMs: number | undefined;
  readonly copiesIn: number | undefined;
  readonly copiesOut: number | undefined;
}

export interface Sample extends SiteFigures {
  readonly timeMs: number;
}

/** The time in the first line, then one line per site: its name and four figures. */
export function encodeSamples(
  timeMs: number,
  sites: readonly (SiteFigures & { readonly site: string })[],
): string {
  const lines = sites.map(({ site, delayInMs, delayOutMs, copiesIn, copiesOut }) => {
    const figures = [delayInMs, delayOutMs, copiesIn, copiesOut];
    return (
      lineStart(site) + figures.map((one) => (one === undefined ? '' : Math.round(one))).join(' ')
    );
  });
  return `${timeMs}${lines.join('')}\n`;
}

/** Reads the line of one site, without parsing the others. */
export function decodeSample(text: string, site: string): Sample | undefined {
  const start = text.indexOf(lineStart(site));
  const timeMs = Number.parseInt(text, 10);
  if (start < 0 || Number.isNaN(timeMs)) return undefined;
  const [delayInMs, delayOutMs, copiesIn, copiesOut] = text
    .slice(start + lineStart(site).length, text.indexOf('\n', start + 1))
    .split(' ')
    .map((figure) => (/^\d+$/.test(figure) ? Number(figure) : undefined));
  return { timeMs, delayInMs, delayOutMs, copiesIn, copiesOut };
}

/** Fills in the outward figures that a sample lacks from another replica's sample of the same time. */
export function withOutward(samples: readonly Sample[], others: readonly Sample[]): Sample[] {
  const byTime = new Map(others.map((other) => [other.timeMs, other]));
  return samples.map((sample) => {
    const { delayOutMs, copiesOut } = byTime.get(sample.timeMs) ?? sample;
    return sample.copiesOut === undefined ? { ...sample, delayOutMs, copiesOut } : sample;
  });
}

function lineStart(site: string): string {
  return `\n${JSON.stringify(site)} `;
}
