/** The bytes violate the protocol. The message names the field and its value. */
export class FrameError extends Error {
  override readonly name = 'FrameError';
}
