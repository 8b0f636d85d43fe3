// The options of TLS connections to registries, so that the syncer accepts the certificates that their Go and Java clients do.

import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { checkServerIdentity, type PeerCertificate } from 'node:tls';
import type { TlsTexts } from '../../support/renewed-certificates.ts';

export interface ClientTls extends TlsTexts {
  /** The name that the server's certificate must have, instead of the host. */
  readonly serverName?: string | undefined;
  readonly insecure?: boolean | undefined;
}

/** Returns the options that decide whether a server is trusted, without `ca` itself. */
export function trustOptions({ ca, serverName, insecure }: ClientTls, isProxy = false) {
  return {
    // TLS has no server names that are addresses.
    ...(serverName !== undefined && isIP(serverName) === 0 && { servername: serverName }),
    rejectUnauthorized: insecure !== true,
    // Each given certificate is trusted, not only roots.
    allowPartialTrustChain: ca !== undefined,
    checkServerIdentity: (host: string, peer: PeerCertificate) => {
      const error = checkName(serverName ?? host, peer);
      return error === undefined || isProxy ? error : withRemedy(error, serverName, peer);
    },
  };
}

/** Some releases of Node do not find an IPv6 address in a certificate. */
function checkName(name: string, peer: PeerCertificate): Error | undefined {
  const isNamed = isIP(name) === 6 && new X509Certificate(peer.raw).checkIP(name) !== undefined;
  return isNamed ? undefined : checkServerIdentity(name, peer);
}

/** Names the setting, in the words that proto/text/system-reason.ts translates. */
function withRemedy(
  error: Error,
  serverName: string | undefined,
  { subjectaltname = '', subject }: Partial<PeerCertificate>,
): Error {
  const listed = subjectaltname.match(/(?<=(?:^|, )(?:DNS|IP Address):)[\w.:*-]+/g);
  const names = (listed ?? [subject?.CN ?? []].flat()).slice(0, 4).join(', ');
  if (names === '') return error;
  error.message = `the certificate is for another name: set registry.tls.serverName to one of '${names}'`;
  if (serverName !== undefined) error.message += `; it does not match '${serverName}'`;
  return error;
}
