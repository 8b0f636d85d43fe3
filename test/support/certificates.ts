// Creates a certificate authority and certificates for tests. Needs no openssl command, which Windows lacks.

import { AsnConvert, OctetString } from '@peculiar/asn1-schema';
import * as x509 from '@peculiar/asn1-x509';
import { createHash, generateKeyPairSync, sign, X509Certificate } from 'node:crypto';
import type { KeyObject, KeyPairKeyObjectResult } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export interface CertificateFiles {
  readonly caFile: string;
  readonly certFile: string;
  readonly keyFile: string;
}

export interface TestAuthority {
  readonly caFile: string;
  /**
   * Issues a certificate for `names` (`DNS:cluster`, `IP:127.0.0.1`) in the files `<file>.pem` and `<file>.key`.
   * Calling it again with the same `file` renews the certificate. With negative `days`, it has already expired.
   */
  issue(file: string, names: readonly string[], days?: number): CertificateFiles;
  /** Creates an authority whose certificate this one has signed. */
  intermediate(name: string): TestAuthority;
}

interface Subject extends KeyPairKeyObjectResult {
  readonly commonName: string;
}

const dayMs = 86_400_000;
const commonNameId = '2.5.4.3';
const signatureAlgorithms = {
  ec: new x509.AlgorithmIdentifier({ algorithm: '1.2.840.10045.4.3.2' }),
  rsa: new x509.AlgorithmIdentifier({ algorithm: '1.2.840.113549.1.1.11', parameters: null }),
};

/** Creates an authority in `directory`. Some servers need `rsa`, because they offer no cipher for elliptic curves. */
export function testAuthority(
  directory: string,
  name = 'test authority',
  keys: 'ec' | 'rsa' = 'ec',
): TestAuthority {
  return createAuthority(directory, name, keys, undefined);
}

function createAuthority(
  directory: string,
  name: string,
  keys: 'ec' | 'rsa',
  parent: Subject | undefined,
): TestAuthority {
  const home = join(directory, name.replaceAll(' ', '-'));
  mkdirSync(home, { recursive: true });
  const authority = newSubject(name, keys);
  let serial = 1;

  /** Writes `<file>.pem` and `<file>.key`. */
  const save = (file: string, subject: Subject, days: number, purpose: x509.Extension) => {
    const issuer = subject === authority ? (parent ?? authority) : authority;
    const body = new x509.TBSCertificate({
      version: x509.Version.v3,
      serialNumber: Uint8Array.of(1, serial >> 8, serial).buffer,
      signature: signatureAlgorithms[keys],
      issuer: nameOf(issuer),
      subject: nameOf(subject),
      validity: new x509.Validity({
        notBefore: new Date(Date.now() + Math.min(0, days - 1) * dayMs),
        notAfter: new Date(Date.now() + days * dayMs),
      }),
      subjectPublicKeyInfo: AsnConvert.parse(derOf(subject.publicKey), x509.SubjectPublicKeyInfo),
      extensions: new x509.Extensions([purpose, ...keyIdentifiers(subject, issuer)]),
    });
    const [certFile, keyFile] = [join(home, `${file}.pem`), join(home, `${file}.key`)];
    writeFileSync(certFile, signedPem(body, issuer.privateKey));
    const key = subject.privateKey.export({ type: 'pkcs8', format: 'pem' });
    writeFileSync(keyFile, key, { mode: 0o600 });
    return { certFile, keyFile };
  };

  const maySign = extension(x509.id_ce_basicConstraints, new x509.BasicConstraints({ cA: true }));
  const { certFile: caFile } = save('ca', authority, 2, maySign);
  return {
    caFile,
    issue(file, names, days = 2) {
      const subject = newSubject(`${file}-${serial}`, keys);
      serial += 1;
      const alternatives = new x509.SubjectAlternativeName(names.map(generalName));
      const purpose = extension(x509.id_ce_subjectAltName, alternatives);
      return { caFile, ...save(file, subject, days, purpose) };
    },
    intermediate: (child) => createAuthority(directory, child, keys, authority),
  };
}

function newSubject(commonName: string, keys: 'ec' | 'rsa'): Subject {
  const pair =
    keys === 'ec'
      ? generateKeyPairSync('ec', { namedCurve: 'prime256v1' })
      : generateKeyPairSync('rsa', { modulusLength: 2048 });
  return { commonName, ...pair };
}

function signedPem(body: x509.TBSCertificate, signer: KeyObject): string {
  const signature = sign('sha256', Buffer.from(AsnConvert.serialize(body)), signer);
  const certificate = new x509.Certificate({
    tbsCertificate: body,
    signatureAlgorithm: body.signature,
    signatureValue: Uint8Array.from(signature).buffer,
  });
  return new X509Certificate(Buffer.from(AsnConvert.serialize(certificate))).toString();
}

/** They tell apart authorities that have the same name. */
function keyIdentifiers(subject: Subject, issuer: Subject): x509.Extension[] {
  const idOf = ({ publicKey }: Subject): Buffer =>
    createHash('sha1').update(derOf(publicKey)).digest();
  const keyIdentifier = new x509.KeyIdentifier(idOf(issuer));
  return [
    extension(x509.id_ce_subjectKeyIdentifier, new x509.SubjectKeyIdentifier(idOf(subject))),
    extension(
      x509.id_ce_authorityKeyIdentifier,
      new x509.AuthorityKeyIdentifier({ keyIdentifier }),
    ),
  ];
}

function extension(extnID: string, value: object): x509.Extension {
  return new x509.Extension({ extnID, extnValue: new OctetString(AsnConvert.serialize(value)) });
}

function generalName(text: string): x509.GeneralName {
  if (text.startsWith('DNS:')) return new x509.GeneralName({ dNSName: text.slice('DNS:'.length) });
  if (text.startsWith('IP:')) return new x509.GeneralName({ iPAddress: text.slice('IP:'.length) });
  throw new Error(`the name '${text}' starts with neither DNS: nor IP:`);
}

function nameOf({ commonName }: Subject): x509.Name {
  const value = new x509.AttributeValue({ utf8String: commonName });
  const attribute = new x509.AttributeTypeAndValue({ type: commonNameId, value });
  return new x509.Name([new x509.RelativeDistinguishedName([attribute])]);
}

function derOf(publicKey: KeyObject): Buffer {
  return publicKey.export({ type: 'spki', format: 'der' });
}
