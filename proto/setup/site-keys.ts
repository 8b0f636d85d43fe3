// Which keys of the configuration all syncers of a site have in common.

/** All other keys are about one machine: its names, addresses, directories, page and log. */
const siteKey =
  /^(?:(?:registry|rules|guard|reach|peers|objectives|canary|notify)(?:\.|$)|calls\.(?!advertise$)|gossip\.profile$|cluster\.etcd(?:$|Tls\.|Credentials\.))/;
/** An account without its password, or a certificate without its key, would be an error. */
const loginKey = /[cC]redentials(?:\.|$)|[tT]ls\.(?:cert|key)$|\.etcdUser$/;

export const isSiteKey = (key: string): boolean => siteKey.test(key);
export const isLoginKey = (key: string): boolean => loginKey.test(key);
