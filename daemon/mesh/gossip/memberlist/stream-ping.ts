// Pings over a stream, for members that receive no datagrams (serf.md §6).

import { StreamError, type Address, type Stream } from '../transport/transport.ts';
import { ackResp, messageType, ping } from '../wire/messages.ts';
import { openStreamMessage, sealStreamMessage, StreamReader } from '../wire/stream.ts';
import { WireError } from '../wire/wire-error.ts';
import type { Core } from './core.ts';

/** An ack on a stream only has a sequence number and a nil payload. */
const maxAnswerBytes = 4096;

/** Returns whether the node answered by the deadline. Never rejects. */
export async function streamPing(
  core: Core,
  name: string,
  to: Address,
  seqNo: number,
  deadlineMs: number,
): Promise<boolean> {
  let stream: Stream | undefined;
  try {
    stream = await core.transport.dial(to, deadlineMs);
    const envelope = core.envelope();
    await stream.write(sealStreamMessage(ping.encode({ seqNo, node: name }), envelope));
    const reader = new StreamReader(stream, maxAnswerBytes);
    const answer = await openStreamMessage(reader, envelope, maxAnswerBytes);
    if (answer.type !== messageType.ackResp) return false;
    return (await answer.body.value(ackResp)).seqNo === seqNo;
  } catch (error) {
    if (error instanceof StreamError || error instanceof WireError) return false;
    throw error;
  } finally {
    stream?.destroy();
  }
}
