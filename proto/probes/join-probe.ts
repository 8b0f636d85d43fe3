// Tries an address that a person wants to join, and says what was found there.

import type { ProbeResult } from './result.ts';
import { askGossipPort } from './gossip-port.ts';

const defaultGossipPort = 30_190;

/** Says what answers at `host` or `host:port`. Never rejects. */
export async function probeJoin(typed: string): Promise<ProbeResult> {
  const target = targetOf(typed);
  if (target === undefined) return { ok: false, found: 'nothing', detail: { address: typed } };
  const answer = await askGossipPort(target);
  switch (answer.kind) {
    case 'gossip': {
      const redirect = answer.redirect && { gossipPort: answer.redirect.port };
      return {
        ok: true,
        found: 'gossip',
        detail: { ...target, ...redirect, tookMs: answer.tookMs },
      };
    }
    case 'unreachable':
      return { ok: false, found: 'nothing', detail: { ...target, reason: answer.detail } };
    default:
      return { ok: false, found: answer.kind, detail: { ...target } };
  }
}

interface Target {
  readonly host: string;
  readonly port: number;
}

function targetOf(typed: string): Target | undefined {
  const match = /^(?:\[([0-9a-fA-F:.%\w]+)\]|([^\s:/[\]]+))(?::(\d{1,5}))?$/.exec(typed.trim());
  const host = match?.[1] ?? match?.[2];
  const port = Number(match?.[3] ?? defaultGossipPort);
  return host === undefined || port < 1 || port > 65_535 ? undefined : { host, port };
}
