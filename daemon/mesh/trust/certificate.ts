// Certificates as X.509 wants them: a site's root, and the short-lived ones that it signs.

import { AsnConvert, OctetString } from '@peculiar/asn1-schema';
import {
  AlgorithmIdentifier,
  AttributeTypeAndValue,
  AttributeValue,
  BasicConstraints,
  Certificate,
  Extension,
  Extensions,
  GeneralName,
  id_ce_basicConstraints,
  id_ce_subjectAltName,
  Name,
  RelativeDistinguishedName,
  SubjectAlternativeName,
  SubjectPublicKeyInfo,
  TBSCertificate,
  Validity,
  Version,
} from '@peculiar/asn1-x509';
import { randomBytes, sign, type KeyObject } from 'node:crypto';
import { isIP } from 'node:net';

const ecdsaWithSha256 = '1.2.840.10045.4.3.2';
const commonName = '2.5.4.3';

export interface CertificateSpec {
  readonly subject: string;
  readonly publicKey: KeyObject;
  readonly issuer: string;
  /** The issuer's private key, on the curve P-256. */
  readonly signer: KeyObject;
  readonly begin: Date;
  readonly end: Date;
  /** Whether it may sign others. */
  readonly isRoot: boolean;
  /** IP addresses and host names, for programs that compare them with the address that they dial. */
  readonly hosts?: readonly string[];
}

/** Returns the certificate in its binary form (DER). */
export function makeCertificate(spec: CertificateSpec): Buffer {
  const algorithm = new AlgorithmIdentifier({ algorithm: ecdsaWithSha256 });
  const constraints = spec.isRoot
    ? new BasicConstraints({ cA: true, pathLenConstraint: 0 })
    : new BasicConstraints();
  const body = new TBSCertificate({
    version: Version.v3,
    serialNumber: bytesOf(serialNumber()),
    signature: algorithm,
    issuer: named(spec.issuer),
    subject: named(spec.subject),
    validity: new Validity({ notBefore: spec.begin, notAfter: spec.end }),
    subjectPublicKeyInfo: AsnConvert.parse(
      spec.publicKey.export({ type: 'spki', format: 'der' }),
      SubjectPublicKeyInfo,
    ),
    extensions: new Extensions([
      new Extension({
        extnID: id_ce_basicConstraints,
        critical: true,
        extnValue: new OctetString(AsnConvert.serialize(constraints)),
      }),
      ...alternativeNames(spec.hosts ?? []),
    ]),
  });
  const signature = sign('sha256', Buffer.from(AsnConvert.serialize(body)), spec.signer);
  const whole = new Certificate({
    tbsCertificate: body,
    signatureAlgorithm: algorithm,
    signatureValue: bytesOf(signature),
  });
  return Buffer.from(AsnConvert.serialize(whole));
}

function alternativeNames(hosts: readonly string[]): readonly Extension[] {
  if (hosts.length === 0) return [];
  const names = hosts.map(
    (host) => new GeneralName(isIP(host) === 0 ? { dNSName: host } : { iPAddress: host }),
  );
  const extnValue = new OctetString(AsnConvert.serialize(new SubjectAlternativeName(names)));
  return [new Extension({ extnID: id_ce_subjectAltName, extnValue })];
}

/** Positive, and without a zero in front. */
function serialNumber(): Buffer {
  const number = randomBytes(16);
  number[0] = ((number[0] ?? 0) & 0x3f) | 0x40;
  return number;
}

function named(text: string): Name {
  const value = new AttributeValue({ utf8String: text });
  return new Name([
    new RelativeDistinguishedName([new AttributeTypeAndValue({ type: commonName, value })]),
  ]);
}

function bytesOf(buffer: Buffer): ArrayBuffer {
  return Uint8Array.from(buffer).buffer;
}
