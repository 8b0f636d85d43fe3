// What the fake host plays. Every figure follows from the name: two runs give the same pages.

export const scenarios = [
  /** Just started: no application, no other cluster. */
  'empty',
  /** In sync with two clusters. */
  'calm',
  /** Four clusters with everything that may go wrong. */
  'loaded',
  /** As `loaded`, but lists fail, and the stream of the state breaks after each state. */
  'error',
  /** The registry has lost its data, and the syncer waits for the applications. */
  'wiped',
  /** In sync with one site, and with five, of which two are behind a relay. */
  'sites-1',
  'sites-5',
  /** One site holds removals, one is silent, and one is paused. */
  'sites-14',
  /** Most are behind two relays, and four have a problem. */
  'sites-180',
  /** This site dials out through a proxy. Two edges are behind relays, and one site is not heard. */
  'edge',
  /** The same sites, ready for calls through the pool in both directions. */
  'calls',
  /** The only other site has been silent for a day. */
  'cut-off',
  /** Moving from a Eureka to a Nacos: under way, and with nothing left to do. */
  'move',
  'move-ready',
  'clusters-50',
  /** Forty clusters with long names, Chinese among them, and 5,000 services. */
  'crowded',
  'instances-20000',
] as const;

export type Scenario = (typeof scenarios)[number];

/** Returns a random source of its own for a seed (mulberry32). */
export function randomOf(seed: number): () => number {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}
