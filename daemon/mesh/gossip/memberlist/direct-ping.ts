// Pings one member over UDP and TCP at once, outside the failure detection.

import type { PingResult } from '../pool.ts';
import type { Address } from '../transport/transport.ts';
import { ping } from '../wire/messages.ts';
import type { Core } from './core.ts';
import { streamPing } from './stream-ping.ts';

/** A datagram may be lost, so it is sent this many times within the timeout. */
const attempts = 3;

/** Only a member with this name and one of our keys answers. */
export async function directPing(
  core: Core,
  name: string,
  to: Address,
  timeoutMs: number,
): Promise<PingResult> {
  const { acks, clock, packets } = core;
  const deadlineMs = clock.monotonicMs() + timeoutMs;
  const tcp = streamPing(core, name, to, acks.nextSeqNo(), deadlineMs);
  const seqNo = acks.nextSeqNo();
  const answer = Promise.withResolvers<boolean>();
  acks.expect(seqNo, { ack: () => answer.resolve(true) });
  const timers = Array.from({ length: attempts }, (_, attempt) =>
    clock.after((attempt * timeoutMs) / attempts, () =>
      packets.send(to, ping.encode({ seqNo, node: name })),
    ),
  );
  timers.push(clock.after(timeoutMs, () => answer.resolve(false)));
  const udp = await answer.promise;
  for (const timer of timers) timer.cancel();
  acks.forget(seqNo);
  return { udp, tcp: await tcp };
}
