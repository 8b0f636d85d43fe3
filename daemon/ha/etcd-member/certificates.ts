// The certificates of a replica's etcd member. The replica's own root signs them, and etcd trusts the
// roots of this site alone. The files are derived from the keys, so lost or damaged ones are simply written again.

import { mkdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { SecureContextOptions } from 'node:tls';
import { replaceFile } from '../../../proto/system/replace-file.ts';
import {
  hasSigned,
  pemOf,
  type IssuedCertificate,
  type Root,
  type RootId,
} from '../../mesh/trust/site-key.ts';
import type { Clock } from '../../support/clock.ts';
import { readRenewable, type TlsTexts } from '../../support/renewed-certificates.ts';
import type { SiteKeys } from './site-keys.ts';
import { minorOf } from './version.ts';

/** A certificate is renewed at this age, or if it is that far in the future because the clock was corrected. */
const renewAfterMs = 86_400_000;
/** The name by which a daemon checks its own member, because TLS allows no address as a server name. */
export const ownServerName = 'localhost';

function filesIn(directory: string) {
  const at = (name: string): string => path.join(directory, 'tls', name);
  // Certificate and key share a file, so that one rename renews both.
  return { member: at('member.pem'), ownRoot: at('own-root.pem'), siteRoots: at('site-roots.pem') };
}

/** Returns what a client needs for the member in `directory`. Throws if a file is missing. */
export function clientTls(directory: string): TlsTexts {
  const { member, ownRoot } = filesIn(directory);
  const both = readRenewable(member);
  return { ca: readRenewable(ownRoot), cert: both, key: both };
}

export class EtcdCertificates {
  readonly #keys: () => SiteKeys;
  readonly #files: ReturnType<typeof filesIn>;
  readonly #hosts: () => readonly string[];
  readonly #clock: Clock;
  #issued: { readonly certificate: IssuedCertificate; readonly subject: string } | undefined;
  #loaded: readonly RootId[] = [];

  /** `hosts` returns the addresses at which the other members may dial this one. */
  constructor(
    keys: () => SiteKeys,
    directory: string,
    hosts: () => readonly string[],
    clock: Clock,
  ) {
    this.#keys = keys;
    this.#files = filesIn(directory);
    this.#hosts = hosts;
    this.#clock = clock;
  }

  get keys(): SiteKeys {
    return this.#keys();
  }

  /** The roots that etcd should trust, sorted. */
  get wanted(): readonly RootId[] {
    return this.#roots.map(({ id }) => id);
  }

  /** The roots that etcd trusts: it reads them only when it starts. */
  get loaded(): readonly RootId[] {
    return this.#loaded;
  }

  /** For a connection to the peer port of any member. */
  get peerTls(): SecureContextOptions {
    const { chain, key } = this.#certificate;
    return { cert: chain, key, ca: pemsOf(this.#roots) };
  }

  sign(text: string): string {
    return this.keys.signer.sign(text);
  }

  /** Returns the root of this site that has signed the text, if any. */
  signerOf(text: string, signature: string): RootId | undefined {
    return this.#roots.find((root) => hasSigned(root, text, signature))?.id;
  }

  /** Keeps a valid certificate on disk, which etcd reads for each connection. Throws if it cannot be written. */
  renew(): void {
    const { chain, key } = this.#certificate;
    keepFile(this.#files.member, chain + key);
    keepFile(this.#files.ownRoot, pemsOf(this.#roots.filter(({ id }) => id === this.keys.root)));
  }

  /** Writes the files for a start of this version of etcd, and returns its flags. Throws if that fails. */
  prepareStart(version: string): readonly string[] {
    const { member, ownRoot, siteRoots } = this.#files;
    this.renew();
    keepFile(siteRoots, pemsOf(this.#roots));
    this.#loaded = this.wanted;
    return [
      ...['--cert-file', member, '--key-file', member],
      ...['--client-cert-auth', '--trusted-ca-file', ownRoot],
      // Even a member that still listens in plain text needs these, to dial those that no longer do.
      ...['--peer-cert-file', member, '--peer-key-file', member],
      ...['--peer-client-cert-auth', '--peer-trusted-ca-file', siteRoots],
      // Behind NAT or with several interfaces, a member calls from another address than it listens on.
      `--${minorOf(version) < 6 ? 'experimental-' : ''}peer-skip-client-san-verification`,
    ];
  }

  get #roots(): readonly Root[] {
    return this.keys.roots;
  }

  get #certificate(): IssuedCertificate {
    const nowMs = this.#clock.nowMs();
    const hosts = [...new Set([ownServerName, ...this.#hosts()])];
    const { root, signer } = this.keys;
    const subject = [root, ...hosts].join();
    if (
      this.#issued?.subject !== subject ||
      Math.abs(nowMs - this.#issued.certificate.madeMs) > renewAfterMs
    ) {
      this.#issued = { certificate: signer.issue(nowMs, hosts), subject };
    }
    return this.#issued.certificate;
  }
}

function pemsOf(roots: readonly Root[]): string {
  return roots.map(({ bytes }) => pemOf(bytes)).join('');
}

/** Writes only what differs, so that etcd can restart on a full disk. */
function keepFile(file: string, content: string): void {
  try {
    if (readFileSync(file, 'utf8') === content) return;
  } catch {
    mkdirSync(path.dirname(file), { recursive: true, mode: 0o700 });
  }
  replaceFile(file, content);
}
