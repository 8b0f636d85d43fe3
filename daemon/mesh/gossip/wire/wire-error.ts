/** The bytes violate the protocol. The message explains how, and quotes at most a few bytes. */
export class WireError extends Error {
  override readonly name: string = 'WireError';
}

/** The bytes end before the value does. On a stream, read more and try again. */
export class IncompleteError extends WireError {
  override readonly name = 'IncompleteError';

  constructor() {
    super('the bytes end before the value does');
  }
}
