/**
 * Returns how long the system may hold back the refusal of a connection. Windows repeats its attempt after a reset, and
 * gives up after 2 s. libuv prevents that only for loopback. A shorter timeout takes every closed port for silent.
 */
export function refusalDelayMs(host: string): number {
  return process.platform === 'win32' && !/^(?:127\.[\d.]+|::1|localhost)$/.test(host) ? 2_000 : 0;
}
