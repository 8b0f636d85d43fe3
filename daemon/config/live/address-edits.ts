// Writes the kind, the login and the parameters of an address as their own keys. A password can then be sealed, and the
// next edit of the address, which is shown without them, does not remove them.

import { addressesKey } from '../../../proto/text/registry-address.ts';
import { kindKey, parseAddresses, valueIn } from '../address-settings.ts';
import { readYaml } from '../layers.ts';
import type { LoadedConfig } from '../load.ts';
import type { ConfigEdit } from './types.ts';

/** Returns the edits with a plain address. A wrong one stays, so that loading reports it. */
export function withPlainAddress(
  edits: readonly ConfigEdit[],
  { entries }: LoadedConfig,
): readonly ConfigEdit[] {
  const editOf = (key: string) => edits.findLast((edit) => edit.key === key);
  const entry = entries.find(({ key, source }) => key === kindKey && source.kind !== 'default');
  const kind = (editOf(kindKey) ?? entry)?.value;
  const isSet = (key: string): boolean =>
    (key === kindKey ? kind : editOf(key)?.value) !== undefined;
  return [...edits, ...editsFor(editOf(addressesKey)?.value, kind, isSet)];
}

/** Returns the edits that do the same for an address that a person wrote into the file, if it is in force. */
export function editsOfWrittenAddress(
  text: string,
  { entries }: LoadedConfig,
): readonly ConfigEdit[] {
  const [address, kind] = [addressesKey, kindKey].map((key) =>
    entries.find((entry) => entry.key === key),
  );
  if (address?.source.kind !== 'file') return [];
  const file = readYaml(text, address.source.file);
  return editsFor(
    valueIn(file, addressesKey),
    kind?.value,
    (key) => valueIn(file, key) !== undefined,
  );
}

function editsFor(
  address: unknown,
  kind: unknown,
  isSet: (key: string) => boolean,
): readonly ConfigEdit[] {
  const parsed = parseAddresses(address, kind);
  if (parsed === undefined || parsed.isPlain || parsed.problem !== undefined) return [];
  const settings = Object.entries({
    [kindKey]: parsed.likelyKind && (kind ?? parsed.likelyKind),
    ...parsed.settings,
  });
  return [
    { key: addressesKey, value: parsed.addresses },
    ...settings.flatMap(([key, value]) =>
      value === undefined || isSet(key) ? [] : [{ key, value }],
    ),
  ];
}
