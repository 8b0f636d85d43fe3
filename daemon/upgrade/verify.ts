// Decides whether a machine may run what a manifest describes. Nothing of it is read before its signature holds, and no clock is asked.

import { SyncerError } from '../../proto/errors.ts';
import type { SignedManifest } from '../../proto/gen/syncer/control/v1/upgrade.ts';
import { parseJson } from '../../proto/program/files.ts';
import { hasSigned } from '../../proto/program/keys.ts';
import { isNewer, manifestSchema, type Manifest } from '../../proto/program/manifest.ts';

export interface Keys {
  readonly pinned: readonly string[];
  readonly revoked: readonly string[];
}

export interface Machine extends Keys {
  /** The running one, and the last confirmed one. */
  readonly versions: readonly string[];
  readonly processor: string;
  readonly storeFormat: number;
}

export interface Verified {
  readonly manifest: Manifest;
  /** The trusted keys that have signed it. */
  readonly signers: readonly string[];
}

/** Throws `upgrade.…`. */
export function verifyManifest(signed: SignedManifest | undefined, machine: Machine): Verified {
  const { manifest: text = '', signatures = [] } = signed ?? {};
  const signers = signersOf(text, signatures, machine);
  const { data: manifest, error } = manifestSchema.safeParse(parseJson(text));
  if (manifest === undefined) {
    const { path = [], message = '' } = error.issues[0] ?? {};
    throw unfit('manifest', `${path.join('.')}: ${message}`);
  }
  const { version, processor, storeFormat } = manifest;
  const running = machine.versions.find((one) => !isNewer(version, one));
  if (running !== undefined) throw new SyncerError('upgrade.not-newer', { version, running });
  if (processor !== machine.processor) throw unfit('processor', processor, machine.processor);
  // The former version could not open a migrated file.
  if (storeFormat !== machine.storeFormat) throw unfit('store', storeFormat, machine.storeFormat);
  return { manifest, signers };
}

/** Returns the trusted keys that have signed a text. Throws if there is none. */
export function signersOf(
  text: string,
  signatures: SignedManifest['signatures'],
  { pinned, revoked }: Keys,
): readonly string[] {
  if (pinned.length === 0) throw new SyncerError('upgrade.off');
  // One for each pinned key, however many were sent.
  const known = pinned.flatMap((key) => signatures.find((one) => one.key === key) ?? []);
  const trusted = known.filter(({ key }) => !revoked.includes(key));
  const signers = trusted.flatMap((one) => (hasSigned(one, text) ? one.key : []));
  if (signers.length > 0) return signers;
  const why = trusted.length > 0 ? 'changed' : known.length > 0 ? 'revoked' : 'unknown';
  const keys = pinned.filter((key) => !revoked.includes(key)).join(', ');
  throw new SyncerError('upgrade.wrong-key', { why, keys: keys || 'none' });
}

function unfit(why: string, found: string | number, own: string | number = ''): SyncerError {
  return new SyncerError('upgrade.unfit', { why, found, own });
}
