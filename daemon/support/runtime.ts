// The oldest Node that can run the product: it must let us choose the trusted CAs.

export const neededNode = '22.19.0';

/** Whether a version (`v24.21.0`, `22.14.0`) is new enough. */
export function isNodeEnough(version: string): boolean {
  const parts = (text: string): readonly number[] => text.replace(/^v/, '').split('.').map(Number);
  const [major = 0, minor = 0] = parts(version);
  const [neededMajor = 0, neededMinor = 0] = parts(neededNode);
  return major > neededMajor || (major === neededMajor && minor >= neededMinor);
}
