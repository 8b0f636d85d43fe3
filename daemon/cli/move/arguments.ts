// Reads the command line of `syncer move start`.

import { SyncerError, wrongArgument } from '../../../proto/errors.ts';
import type { StartMoveRequest } from '../../../proto/gen/syncer/control/v1/move.ts';
import type { NamedRegistry } from '../../app/move/check-registry.ts';
import type { ConfigEdit } from '../../config/live/types.ts';
import { textOption, type OptionValues } from '../command.ts';
import { readGiven } from '../read-file.ts';

export interface StartArguments {
  readonly request: StartMoveRequest;
  /** Set if `--from` is an address. */
  readonly old: (NamedRegistry & { readonly edits: readonly ConfigEdit[] }) | undefined;
}

const oldPrefix = 'from.';

/** `words` are KEY=VALUE. Throws `request.…`. */
export function readStartArguments(
  words: readonly string[],
  options: OptionValues,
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
  const isNew = isAddress(to) || kind !== '';
  const isOld = isAddress(from) || fromKind !== '';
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
function isAddress(text: string): boolean {
  return /:\/\/|[:：]\d+(?:[/,]|$)/.test(text);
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
