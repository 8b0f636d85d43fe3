// Tries whether a syncer could listen at an address, by doing so for a moment.

import { createServer } from 'node:net';
import type { ProbeResult } from './result.ts';

/** As the errors `listen.*` call it. */
const reasons: Readonly<Record<string, string>> = {
  EADDRINUSE: 'in-use',
  EADDRNOTAVAIL: 'not-ours',
  ENOTFOUND: 'not-ours',
  EAI_AGAIN: 'not-ours',
  EACCES: 'permission',
};

/** Says `free`, or why not. Never rejects. */
export async function probeListen(typed: string): Promise<ProbeResult> {
  const [, host = '', port = ''] = /^\[?([^\]]+?)\]?:(\d{1,5})$/.exec(typed.trim()) ?? [];
  if (host === '' || Number(port) > 65_535) return { ok: false, found: 'nothing', detail: {} };
  const server = createServer();
  return new Promise((resolve) => {
    server.once('error', (error: NodeJS.ErrnoException) => {
      const found = reasons[error.code ?? ''] ?? 'nothing';
      resolve({ ok: false, found, detail: { reason: error.message } });
    });
    server.listen({ host, port: Number(port), exclusive: true }, () => {
      server.close(() => resolve({ ok: true, found: 'free', detail: {} }));
    });
  });
}
