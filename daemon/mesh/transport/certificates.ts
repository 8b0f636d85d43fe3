// TLS for the server and for our own connections. The files may be replaced at any time, and new
// connections use the new files. If they do not match each other, this is reported and the old certificates
// stay in use.

import { ChannelCredentials, ServerCredentials } from '@grpc/grpc-js';
import { Buffer } from 'node:buffer';
import { createHash, createPrivateKey, X509Certificate } from 'node:crypto';
import { checkServerIdentity, createSecureContext } from 'node:tls';
import type { SecureContextOptions } from 'node:tls';
import { errorMessage } from '../../../proto/error-message.ts';
import { every, type Clock } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import { readPem } from '../../support/pem-file.ts';
import { trustSystemCas } from '../../support/system-ca.ts';
import type { Trust } from './types.ts';

export interface TlsFiles {
  /**
   * `--tls-ca`: PEM of the trusted authorities. With it, peers must have a certificate of theirs
   * (mutual TLS). Without it, the system's authorities are trusted, and callers need no
   * certificate.
   */
  readonly caFile?: string;
  /** `--tls-cert`: PEM of our certificate with its chain. Without it, we listen without TLS. */
  readonly certFile?: string;
  /** `--tls-key`: PEM of the certificate's private key. */
  readonly keyFile?: string;
  /** Whose certificate is checked. Default: both. */
  readonly verify?: 'both' | 'server' | 'none';
}

/** The files are unusable. The message names the flag, the file and the remedy. */
export class CertificateError extends Error {
  override readonly name = 'CertificateError';
}

interface CertificateFacts {
  /** Subject and end of our certificate. `undefined` without one. */
  readonly subject: string | undefined;
  readonly validUntilMs: number | undefined;
  /** When the files were last loaded, in milliseconds since 1970. */
  readonly loadedAtMs: number;
  /** Why the present files are not used. Empty if they are. */
  readonly loadError: string;
}

export interface Certificates {
  readonly server: ServerCredentials;
  /**
   * Returns the credentials for connecting to `host` of `site`. `tls` is what that peer
   * announces in the pool. Without `site`, any trusted certificate is accepted.
   */
  client(tls: boolean, host: string, site: string | undefined): ChannelCredentials;
  readonly facts: CertificateFacts | undefined;
  close(): void;
}

/** How often the files are checked. They are polled, because mounted secrets are replaced by changing links. */
const reloadIntervalMs = 5_000;

/**
 * Returns certificates without TLS of our own. The system's authorities verify peers that have it.
 */
export function plainCertificates(): Certificates {
  return {
    server: ServerCredentials.createInsecure(),
    client: (tls, host, site) => (tls ? dial({}, host, site) : insecure()),
    facts: undefined,
    close: () => undefined,
  };
}

/** Returns those of a closed pool, whose gate deals with the TLS of callers. */
export function poolCertificates(trust: Trust): Certificates {
  return {
    ...plainCertificates(),
    // Until the pool is closed, some members know only plain connections.
    client: (_tls, _host, site) => (trust.isClosed() ? credentialsFor(trust, site) : insecure()),
  };
}

/**
 * Returns the credentials for dialling a site, or any member. Only its roots are trusted: a name in a certificate would
 * prove less.
 */
export function credentialsFor(
  pool: Pick<Trust, 'tls'>,
  site: string | undefined,
): ChannelCredentials {
  return ChannelCredentials.createFromSecureContext(createSecureContext(pool.tls(site)), {
    checkServerIdentity: () => undefined,
  });
}

/**
 * Reads the files and watches them until closed. Throws `CertificateError` if they are unusable
 * now.
 */
export function watchCertificates(
  files: TlsFiles,
  clock: Clock,
  logger: Logger,
  intervalMs = reloadIntervalMs,
): Certificates {
  const { verify = 'both' } = files;
  let material = load(files);
  let loadedAtMs = clock.nowMs();
  let loadError = '';
  const server =
    material.cert === undefined
      ? undefined
      : new ReloadingCredentials(material, files.caFile !== undefined && verify === 'both');
  const reload = (): void => {
    try {
      const next = load(files);
      loadError = '';
      if (next.fingerprint === material.fingerprint) return;
      material = next;
      loadedAtMs = clock.nowMs();
      server?.replace(next);
      logger.info({ subject: next.subject, validUntil: next.validTo }, 'certificates reloaded');
    } catch (error) {
      const text = errorMessage(error);
      if (text !== loadError) logger.warn({}, `certificates not reloaded: ${text}`);
      loadError = text;
    }
  };
  const timer = every(clock, intervalMs, reload);
  return {
    server: server ?? ServerCredentials.createInsecure(),
    client(tls, host, site) {
      if (!tls) return insecure();
      return verify === 'none' ? dialUnchecked(material) : dial(material, host, site);
    },
    get facts() {
      const { subject, validTo } = material;
      const validUntilMs = validTo === undefined ? undefined : Date.parse(validTo);
      return { subject, validUntilMs, loadedAtMs, loadError };
    },
    close: () => timer.cancel(),
  };
}

interface Material {
  readonly ca?: Buffer;
  readonly cert?: Buffer;
  readonly key?: Buffer;
  readonly subject?: string;
  readonly validTo?: string;
  readonly fingerprint?: string;
}

/** Server credentials whose certificate can be replaced while the server runs. */
class ReloadingCredentials extends ServerCredentials {
  constructor(material: Material, isMutual: boolean) {
    // With mutual TLS, clients without a certificate from the authority are rejected during the handshake.
    super({ requestCert: isMutual, rejectUnauthorized: isMutual }, contextOf(material));
  }

  replace(material: Material): void {
    this.updateSecureContextOptions(contextOf(material));
  }

  override _equals(other: ServerCredentials): boolean {
    return this === other;
  }
}

function contextOf({ ca, cert, key }: Material): SecureContextOptions {
  return {
    minVersion: 'TLSv1.2',
    ...(ca === undefined ? {} : { ca }),
    ...(cert === undefined ? {} : { cert }),
    ...(key === undefined ? {} : { key }),
  };
}

function insecure(): ChannelCredentials {
  return ChannelCredentials.createInsecure();
}

/**
 * Returns the credentials for a connection. We connect to the address that gossip reports, which
 * few certificates contain. So a certificate with the name of the site is accepted, too.
 */
function dial(material: Material, host: string, site: string | undefined): ChannelCredentials {
  if (material.ca === undefined) trustSystemCas();
  return ChannelCredentials.createFromSecureContext(createSecureContext(contextOf(material)), {
    checkServerIdentity(_name, certificate) {
      const failure = checkServerIdentity(host, certificate);
      if (failure === undefined || site === undefined) return undefined;
      if (checkServerIdentity(site, certificate) === undefined) return undefined;
      return new Error(
        `its certificate names neither the address '${host}' nor the cluster '${site}' ` +
          `(it names: ${certificate.subjectaltname ?? 'nothing'})`,
      );
    },
  });
}

function dialUnchecked(material: Material): ChannelCredentials {
  return ChannelCredentials.createFromSecureContext(createSecureContext(contextOf(material)), {
    rejectUnauthorized: false,
    checkServerIdentity: () => undefined,
  });
}

function load(files: TlsFiles): Material {
  const { caFile, certFile, keyFile } = files;
  if (certFile !== undefined && keyFile === undefined) {
    throw new CertificateError(`--tls-cert '${certFile}' needs its key: give --tls-key`);
  }
  if (keyFile !== undefined && certFile === undefined) {
    throw new CertificateError(`--tls-key '${keyFile}' needs its certificate: give --tls-cert`);
  }
  const ca = read('--tls-ca', caFile);
  const cert = read('--tls-cert', certFile);
  const key = read('--tls-key', keyFile);
  if (ca !== undefined) parseCertificate('--tls-ca', caFile, ca);
  if (cert === undefined || key === undefined) {
    return { ...(ca === undefined ? {} : { ca }), fingerprint: fingerprintOf([ca]) };
  }
  const own = parseCertificate('--tls-cert', certFile, cert);
  if (!own.checkPrivateKey(parseKey(keyFile, key))) {
    throw new CertificateError(
      `--tls-key '${keyFile ?? ''}' is not the key of --tls-cert '${certFile ?? ''}': ` +
        'replace both files together',
    );
  }
  return {
    ...(ca === undefined ? {} : { ca }),
    cert,
    key,
    subject: own.subject.replaceAll('\n', ', '),
    validTo: own.validTo,
    fingerprint: fingerprintOf([ca, cert, key]),
  };
}

function read(flag: string, file: string | undefined): Buffer | undefined {
  if (file === undefined) return undefined;
  try {
    return Buffer.from(readPem(file));
  } catch (cause) {
    const why = errorMessage(cause);
    throw new CertificateError(`${flag} '${file}' cannot be read: ${why}`, { cause });
  }
}

function parseCertificate(flag: string, file: string | undefined, pem: Buffer): X509Certificate {
  try {
    return new X509Certificate(pem);
  } catch (cause) {
    const remedy = 'give a PEM file that begins with -----BEGIN CERTIFICATE-----';
    throw new CertificateError(`${flag} '${file ?? ''}' holds no certificate: ${remedy}`, {
      cause,
    });
  }
}

function parseKey(file: string | undefined, pem: Buffer): ReturnType<typeof createPrivateKey> {
  try {
    return createPrivateKey(pem);
  } catch (cause) {
    const remedy = 'give a PEM file with an unencrypted private key';
    throw new CertificateError(`--tls-key '${file ?? ''}' holds no usable key: ${remedy}`, {
      cause,
    });
  }
}

function fingerprintOf(parts: readonly (Buffer | undefined)[]): string {
  const hash = createHash('sha256');
  for (const part of parts) hash.update(`${part?.length ?? 0}:`).update(part ?? '');
  return hash.digest('hex');
}
