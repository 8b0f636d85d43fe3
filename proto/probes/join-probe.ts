// Tries an address that a person wants to join, and says what was found there.

import type { ProbeResult } from './result.ts';
import { askGossipPort } from './gossip-port.ts';

const usualGossipPort = 30_190;

/** Says what answers at `host` or `host:port`. Never rejects. */
export async function probeJoin(typed: string): Promise<ProbeResult> {
  const place = placeOf(typed);
  if (place === undefined) return { ok: false, found: 'nothing', detail: { address: typed } };
  const answer = await askGossipPort(place);
  switch (answer.kind) {
    case 'gossip':
      return { ok: true, found: 'gossip', detail: { ...place, tookMs: answer.tookMs } };
    case 'unreachable':
      return { ok: false, found: 'nothing', detail: { ...place, reason: answer.detail } };
    default:
      return { ok: false, found: answer.kind, detail: { ...place } };
  }
}

interface Place {
  readonly host: string;
  readonly port: number;
}

function placeOf(typed: string): Place | undefined {
  const match = /^(?:\[([0-9a-fA-F:.%\w]+)\]|([^\s:/[\]]+))(?::(\d{1,5}))?$/.exec(typed.trim());
  const host = match?.[1] ?? match?.[2];
  const port = Number(match?.[3] ?? usualGossipPort);
  return host === undefined || port < 1 || port > 65_535 ? undefined : { host, port };
}
