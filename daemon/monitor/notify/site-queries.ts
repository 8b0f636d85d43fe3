// Asks the other sites that have the same receiver what they have told it. Its address is only used as a key: the query
// shows neither it nor the problems, and an answer without that key cannot suppress a message.

import { createHmac, randomBytes, scryptSync } from 'node:crypto';
import { BlockList, isIP } from 'node:net';
import { hostname, networkInterfaces } from 'node:os';
import * as z from 'zod';
import type { MemberCalls } from '../../mesh/member-calls.ts';
import { isLoopback } from '../../support/address.ts';
import type { Receiver } from './receivers.ts';

const stanceShape = z.object({
  /** What the receiver was last told, by any site, and how long ago. */
  told: z.tuple([z.enum(['begun', 'over']), z.number()]).optional(),
  /** What this site is about to tell it, and with which rank. */
  wants: z.tuple([z.enum(['begun', 'over']), z.number()]).optional(),
  /** It waits for another site. */
  defers: z.boolean().optional(),
  /** The problem lasts at this site. */
  lasts: z.boolean().optional(),
});
const questionShape = z.object({
  nonce: z.string(),
  proof: z.string(),
  matters: z.array(z.string()),
});
const answerShape = z.object({ stances: z.string(), proof: z.string() });

export type Stance = z.infer<typeof stanceShape>;
export type Stances = ReadonlyMap<string, Stance>;

export interface SiteQueries {
  /** Returns the stances of the other sites, by node and matter. Never rejects. */
  ask(receiver: Receiver, matters: readonly string[]): Promise<ReadonlyMap<string, Stances>>;
  /** `stances` returns ours for each receiver. */
  answer(stances: () => ReadonlyMap<Receiver, Stances>): void;
}

const queryName = 'syncer-told';
const timeoutMs = 2_000;
/** An answer holds 1,024 bytes. */
const mattersPerQuery = 8;

/** `dialsOut` tells whether this site is in a network of its own. */
export function siteQueries(
  calls: Pick<MemberCalls, 'query' | 'answer'>,
  node: string,
  dialsOut: () => boolean,
): SiteQueries {
  const keys = new Map<string, Buffer>();
  const signerOf = ({ url }: Receiver, nonce: string) => {
    const place = isLocal(url, dialsOut()) ? `${url} ${machine()}` : url;
    // A slow hash, because an address without a token could be guessed.
    const key = keys.get(place) ?? scryptSync(place, queryName, 32);
    keys.set(place, key);
    return (...words: string[]): string =>
      createHmac('sha256', key)
        .update(JSON.stringify([nonce, ...words]))
        .digest('base64url')
        .slice(0, 12);
  };

  return {
    async ask(receiver, all) {
      const found = new Map<string, Map<string, Stance>>();
      const askFor = async (matters: readonly string[]): Promise<void> => {
        const nonce = randomBytes(9).toString('base64url');
        const sign = signerOf(receiver, nonce);
        const question = { nonce, proof: sign(), matters: matters.map((matter) => sign(matter)) };
        const { responses } = await calls.query(queryName, encode(question), { timeoutMs });
        for (const { from, payload } of responses) {
          const answer = decode(answerShape, payload);
          if (from === node || answer?.proof !== sign('answer', answer?.stances ?? '')) continue;
          const stances = decode(z.array(stanceShape), Buffer.from(answer.stances)) ?? [];
          const own = found.get(from) ?? new Map<string, Stance>();
          for (const [index, matter] of matters.entries()) own.set(matter, stances[index] ?? {});
          found.set(from, own);
        }
      };
      const batches = Map.groupBy(all, (_matter, index) => Math.floor(index / mattersPerQuery));
      await Promise.allSettled(Array.from(batches.values(), askFor));
      return found;
    },

    answer(stancesOf) {
      calls.answer(queryName, ({ payload }) => {
        const question = decode(questionShape, payload);
        if (question === undefined) return undefined;
        for (const [receiver, own] of stancesOf()) {
          const sign = signerOf(receiver, question.nonce);
          if (sign() !== question.proof) continue;
          const signed = new Map(Array.from(own, ([matter, stance]) => [sign(matter), stance]));
          const asked = question.matters.slice(0, mattersPerQuery);
          const stances = JSON.stringify(asked.map((matter) => signed.get(matter) ?? {}));
          return encode({ stances, proof: sign('answer', stances) });
        }
        return undefined;
      });
    },
  };
}

/** Whether the same address may be another receiver at another site. Only syncers on one machine share such a receiver. */
function isLocal(url: string, dialsOut: boolean): boolean {
  const host = new URL(url).hostname.replaceAll(/[[\]]/g, '');
  if (isLoopback(host)) return true;
  if (isIP(host) === 0) return !host.includes('.') || /\.(?:local|localhost|lan|svc)$/.test(host);
  const own = new BlockList();
  for (const { address, cidr } of dialsOut ? interfaces() : [])
    own.addSubnet(address, Number(cidr?.split('/')[1] ?? 32), familyOf(address));
  return own.check(host, familyOf(host));
}

const familyOf = (address: string) => (isIP(address) === 6 ? 'ipv6' : 'ipv4');
const interfaces = () => Object.values(networkInterfaces()).flatMap((list) => list ?? []);
const machine = (): string =>
  [hostname(), ...interfaces().map(({ mac, address }) => mac + address)].join();
const encode = (content: object): Buffer => Buffer.from(JSON.stringify(content));

function decode<T>(shape: z.ZodType<T>, payload: Uint8Array): T | undefined {
  try {
    return shape.parse(JSON.parse(Buffer.from(payload).toString()));
  } catch {
    return undefined;
  }
}
