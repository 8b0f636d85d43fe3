// Finds out whether an unfamiliar registry is another site's. Contents only raise a suspicion, because applications may
// register at two sites, and cloned machines have equal ones. The proof is the canary of that site.

import { sleep, type Clock } from '../../support/clock.ts';
import type { Answer, Question } from './question.ts';
import type { Signs } from './signs.ts';

export interface Inquiry {
  /** Our name. */
  readonly site: string;
  readonly ageMs: number;
  /** The last samples of the other sites. */
  readonly others: ReadonlyMap<string, string>;
  /** Whether a site has a claim to a registry, unlike one that is gone for good, or our partner in a move. */
  readonly isRival: (site: string) => boolean;
  /** Asks the running syncers of one site, or of all. Returns their answers by site. */
  readonly ask: (
    question: Question,
    site?: string,
  ) => Promise<ReadonlyMap<string, readonly Answer[]>>;
  /** Reads the registry anew. `undefined` if that fails. */
  readonly read: () => Promise<Signs | undefined>;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** How often a site is asked until its registry shows its canary. */
const maxRounds = 12;
const roundMs = 500;
/** Another server of a registry may show the canary later. */
const replicationMs = 1_500;

/** Returns the sites to which the signs point. `named` are those that other syncers have named. */
export function suspectsOf(
  { shareOf, writers, copied }: Signs,
  { others, isRival }: Pick<Inquiry, 'others' | 'isRival'>,
  named: readonly string[] = [],
): readonly string[] {
  const alike = [...others].flatMap(([site, other]) => (shareOf(other) > 0 ? site : []));
  const byContent = [...alike, ...named].filter((site) => !copied.has(site));
  return [...new Set([...writers, ...byContent])].filter(isRival);
}

/** Returns the site whose registry it is: `''` for an unknown one, and `undefined` if it may be ours. */
export async function findOwner(signs: Signs, inquiry: Inquiry): Promise<string | undefined> {
  const question = { sample: signs.sample, ageMs: inquiry.ageMs, wantsCanary: false };
  const answers = await inquiry.ask(question);
  // So one `syncer accept` is enough for three replicas, and a new replica needs none.
  if (answers.get(inquiry.site)?.some(({ vouches }) => vouches) === true) return undefined;
  const suspects = suspectsOf(signs, inquiry, namedIn(answers));
  if (signs.hasOurCopies) return suspects[0] ?? suspectOfWhole(inquiry);
  const claiming = suspects.filter((site) => !answers.get(site)?.every(({ yields }) => yields));
  const writer = claiming.find((site) => signs.writers.has(site));
  if (writer !== undefined || claiming.length === 0) return writer;

  const shown = await Promise.all(claiming.map((site) => showsCanary(site, question, inquiry)));
  const tested = claiming.filter((_site, index) => shown[index]);
  for (const delayMs of tested.length > 0 ? [0, replicationMs] : []) {
    await sleep(inquiry.clock, delayMs, inquiry.signal);
    const now = await inquiry.read();
    const owner = tested.find((site) => now?.writers.has(site) !== false);
    if (owner !== undefined) return owner;
  }
  // A site that is offline, or cannot write, stays suspected. The exception is one more clone of an edge, in whose
  // registry no syncer has written yet.
  const hasTwin = tested.some((site) => answers.get(site)?.some(({ vouches }) => vouches));
  return hasTwin && signs.copied.size === 0
    ? undefined
    : claiming.find((site) => !tested.includes(site));
}

function namedIn(answers: ReadonlyMap<string, readonly Answer[]>): readonly string[] {
  return [...answers.values()].flat().flatMap(({ alike }) => alike);
}

/** A driver may report the copies in a registry before its natives, and only those tell whose it is. */
async function suspectOfWhole(inquiry: Inquiry): Promise<string> {
  const whole = await inquiry.read();
  if (whole === undefined) return '';
  const question = { sample: whole.sample, ageMs: inquiry.ageMs, wantsCanary: false };
  return suspectsOf(whole, inquiry, namedIn(await inquiry.ask(question)))[0] ?? '';
}

/** Has a site put its canary into its own registry. Returns whether it has read it there. */
async function showsCanary(site: string, question: Question, inquiry: Inquiry): Promise<boolean> {
  for (let round = 0; round < maxRounds; round++) {
    const answers = (await inquiry.ask({ ...question, wantsCanary: true }, site)).get(site);
    if (answers === undefined) return false;
    if (answers.some((answer) => answer.showsCanary)) return true;
    await sleep(inquiry.clock, roundMs, inquiry.signal);
  }
  return false;
}
