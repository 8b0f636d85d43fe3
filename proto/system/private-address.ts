// Addresses that only exist within a local network.

/** Whether a host is in one of the ranges of RFC 1918. */
export function isPrivateIPv4(host: string): boolean {
  return /^(10\.\d+|192\.168|172\.(1[6-9]|2\d|3[01]))\.\d+\.\d+$/.test(host);
}

/** Whether a host is private, link-local, a unique local IPv6 address or a name of multicast DNS. */
export function isLanHost(host: string): boolean {
  return isPrivateIPv4(host) || /^(169\.254\.|fe80:|f[cd][\da-f]{2}:)|\.local$/i.test(host);
}
