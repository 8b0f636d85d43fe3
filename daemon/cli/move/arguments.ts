// Reads the command line of `syncer move start`.

import { SyncerError, wrongArgument } from '../../../proto/errors.ts';
import type { ConfigEntry } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { StartMoveRequest } from '../../../proto/gen/syncer/control/v1/move.ts';
import {
  addressesKey,
  parseRegistryAddress,
  usualPorts,
} from '../../../proto/text/registry-address.ts';
import { withDefaultPort } from '../../../proto/text/typed-text.ts';
import type { NamedRegistry } from '../../monitor/diagnostics/identify-registry.ts';
import { optionsKey } from '../../config/driver-options.ts';
import { builtInOptions } from '../../config/fields.ts';
import type { ConfigEdit } from '../../config/live/types.ts';
import { textOption, type OptionValues } from '../command.ts';
import { readGiven } from '../read-file.ts';

export interface StartArguments {
  readonly request: StartMoveRequest;
  /** Set if `--from` is an address. */
  readonly old: NamedRegistry | undefined;
  /** What `request` says about the new registry. */
  readonly next: NamedRegistry;
}

const oldPrefix = 'from.';

/** `words` are KEY=VALUE. Without a daemon there are no sites, so a host alone is an address. Throws `request.…`. */
export function readStartArguments(
  words: readonly string[],
  options: OptionValues,
  hasDaemon = true,
): StartArguments {
  const text = (name: string): string => textOption(options, name)?.trim() ?? '';
  const [from, to, kind, fromKind] = [text('from'), text('to'), text('kind'), text('fromKind')];
  if (from === '' && to === '' && kind === '') {
    throw new SyncerError('request.missing-argument', {
      argument: '--to',
      command: 'syncer move start',
    });
  }
  const edits = words.map(editOf);
  const ofOld = [
    ...edits.filter(({ key }) => key.startsWith(oldPrefix)),
    ...loginOf(
      oldPrefix,
      textOption(options, 'fromAccount'),
      textOption(options, 'fromPasswordFile'),
    ),
  ];
  const ofNew = [
    ...edits.filter((edit) => !ofOld.includes(edit)),
    ...loginOf('', textOption(options, 'account'), textOption(options, 'passwordFile')),
  ];
  const isNew = isAddress(to, hasDaemon && ofNew.length === 0) || kind !== '';
  const isOld = isAddress(from, hasDaemon && ofOld.length === 0) || fromKind !== '';
  const [stray] = [...(isNew ? [] : ofNew), ...(isOld ? [] : ofOld)];
  if (stray !== undefined) throw new SyncerError('move.stray-setting', { key: stray.key });
  return {
    request: {
      from: isOld ? '' : from,
      to: isNew ? text('name') : to,
      registry: isNew ? to : '',
      kind,
      settings: ofNew.map(({ key, value }) => ({ key, valueJson: JSON.stringify(value) })),
      dryRun: options.dryRun === true,
    },
    next: { addresses: isNew ? to : '', kind, edits: ofNew },
    old: isOld
      ? {
          addresses: from,
          kind: fromKind,
          edits: ofOld.map(({ key, value }) => ({ key: key.slice(oldPrefix.length), value })),
        }
      : undefined,
  };
}

/** The name of a site may be a host, but has neither a scheme nor a port. */
function isAddress(text: string, mayBeSite: boolean): boolean {
  if (/:\/\/|[:：]\d+(?:[/,;?]|$)/.test(text)) return true;
  const { isPlain, likelyKind, addresses } = parseRegistryAddress(text);
  const isHost = /^(?:localhost|[\d.]+|\[.*\]|[\w.-]+\.[a-z]+)(?:\/|$)/i.test(addresses[0] ?? '');
  return !isPlain || likelyKind !== undefined || (isHost && !mayBeSite);
}

/** Whether `--from` names a server of a daemon's registry, and no other namespace or folder of it. */
export function isRegistryOf(
  entries: readonly Pick<ConfigEntry, 'key' | 'valueJson'>[],
  from: string,
): boolean {
  const valueOf = (key: string): unknown =>
    JSON.parse(entries.find((entry) => entry.key === key)?.valueJson ?? 'null');
  const kind = String(valueOf('registry.kind'));
  const serverOf = (address: unknown): string =>
    withDefaultPort(
      `http://${String(address)
        .replace(/^\w+:\/\//, '')
        .replace(/\/.*/, '')}`,
      usualPorts.get(kind) ?? 80,
    );
  const own = [valueOf(addressesKey)].flat().map(serverOf);
  const { addresses, settings } = parseRegistryAddress(from, kind);
  const options = (valueOf(optionsKey) ?? {}) as Readonly<Record<string, unknown>>;
  const hasSameOptions = Object.entries(builtInOptions(kind)).every(([name, option]) => {
    const key = `${optionsKey}.${name}`;
    return (
      settings[key] === undefined ||
      settings[key] === (valueOf(key) ?? options[name] ?? option.default)
    );
  });
  return hasSameOptions && addresses.some((address) => own.includes(serverOf(address)));
}

function editOf(word: string): ConfigEdit {
  const [key = '', value] = word.split(/=(.*)/s);
  if (key === '' || value === undefined) throw wrongArgument('settings', word, 'KEY=VALUE');
  return { key, value };
}

function loginOf(
  prefix: string,
  account: string | undefined,
  file: string | undefined,
): readonly ConfigEdit[] {
  const password = file === undefined ? undefined : readGiven(file).replace(/\r?\n$/, '');
  return Object.entries({ account, password }).flatMap(([name, value]) =>
    value === undefined ? [] : [{ key: `${prefix}registry.credentials.${name}`, value }],
  );
}
