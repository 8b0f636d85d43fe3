import { getStreamAsBuffer, MaxBufferError } from 'get-stream';

/** Returns at most `maxBytes` of an answer as text, because any server may listen at an address. */
export async function readBeginning(
  body: AsyncIterable<Uint8Array>,
  maxBytes: number,
): Promise<string> {
  const bytes = await getStreamAsBuffer(body, { maxBuffer: maxBytes }).catch((thrown: unknown) => {
    if (thrown instanceof MaxBufferError && 'bufferedData' in thrown)
      return thrown.bufferedData as Buffer;
    throw thrown;
  });
  return new TextDecoder().decode(bytes);
}
