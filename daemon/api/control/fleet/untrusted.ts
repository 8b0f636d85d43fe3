// Reads what a managed site sends. That machine may be stolen, so its messages must not exhaust the manager's memory or
// stack, nor control a terminal.

import { BinaryReader } from '@bufbuild/protobuf/wire';

/** Tags and lengths. Enough for a list of 10,000 instances; without a limit, every two bytes could become an object. */
const maxIntegers = 1_000_000;
/** Rules and logs need tabs and line ends. */
const controlCharacters = /(?![\t\n]|\r\n)\p{Cc}/gu;

export function withoutControls(text: string): string {
  return text.replaceAll(controlCharacters, '�');
}

class UntrustedReader extends BinaryReader {
  constructor(bytes: Uint8Array) {
    super(bytes);
    const read = this.uint32.bind(this);
    let count = 0;
    this.uint32 = () => {
      if (++count > maxIntegers) throw new RangeError('too many fields');
      return read();
    };
  }

  override string(): string {
    return withoutControls(super.string());
  }
}

/** Throws if the message is malformed or beyond the limits. */
export function decodeUntrusted<Message>(
  deserialize: (bytes: Buffer) => Message,
  bytes: Buffer,
): Message {
  // The generated decoders also take a reader, which the definitions of gRPC do not declare.
  return deserialize(new UntrustedReader(bytes) as unknown as Buffer);
}
