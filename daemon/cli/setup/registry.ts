// Recognises the registry of a site, and tries its login.

import { noRegistry } from '../../../proto/status/workstation.ts';
import {
  accountKey,
  addressesKey,
  parseRegistryAddress,
  passwordKey,
} from '../../../proto/text/registry-address.ts';
import { withPlainScheme, withScheme } from '../../../proto/text/typed-text.ts';
import { identifyRegistry, readRegistry } from '../../monitor/diagnostics/identify-registry.ts';
import { kindKey } from '../../config/address-settings.ts';
import type { ConfigEdit } from '../../config/live/types.ts';
import { warnOfUnusedParameters } from '../unused-parameters.ts';
import { asText, editsOf, type Settings } from './answers.ts';
import type { Dialogue } from './dialogue.ts';
import { hasCode } from './local-daemon.ts';
import { withoutLocked, type SiteFile } from './site-file.ts';

const tokenKey = 'registry.credentials.token';

interface Situation {
  readonly dialogue: Dialogue;
  readonly file: SiteFile;
  readonly settings: Settings;
}

/** The registry is only tried if its settings change, so that a second run needs no network. */
export async function updateRegistry(
  situation: Situation,
  kind: string,
): Promise<readonly ConfigEdit[]> {
  const { file, settings } = situation;
  const typed = parseRegistryAddress(asText(settings.get(addressesKey)), kind);
  const edits = editsOf([...Object.entries(typed.settings), ...settings]).filter(
    ({ key }) => key !== addressesKey && key !== kindKey,
  );
  const ofRegistry = withoutLocked(file, edits).filter(({ key }) => key.startsWith('registry.'));
  const isInFile = !file.entries.some(({ key, locked }) => locked && key.startsWith('registry.'));
  if (isInFile && ofRegistry.length > 0 && (await file.differs(ofRegistry)))
    await tryRegistry(situation, ofRegistry, true);
  return edits;
}

export async function recogniseRegistry(situation: Situation): Promise<readonly ConfigEdit[]> {
  const { dialogue, file, settings } = situation;
  const addresses = asText(settings.get(addressesKey));
  const given = asText(
    settings.get(kindKey) ??
      file.entries.find(({ key, source }) => key === kindKey && source !== 'default')?.value,
  );
  let kind = given;
  const attempt = async (): Promise<readonly ConfigEdit[]> => {
    const others = editsOf(settings).filter(({ key }) => key !== addressesKey && key !== kindKey);
    const found = await identifyRegistry({ addresses, kind: given, edits: others }, 'syncer setup');
    ({ kind } = found);
    const edits = found.edits.map(withSchemes);
    await file.differs(withoutLocked(file, edits));
    // With its kind and its port, nothing has to be recognised, and the registry may come later.
    const mayBeDown = given !== '' && (addresses === '' || /:\d|^https:/.test(addresses));
    if (kind !== noRegistry) await tryRegistry(situation, edits, mayBeDown);
    warnOfUnusedParameters(dialogue.session, addresses, kind);
    return edits;
  };
  try {
    return await dialogue.patiently(attempt);
  } catch (error) {
    const secretKey = ['consul', 'kubernetes'].includes(kind) ? tokenKey : passwordKey;
    const hasLogin =
      settings.has(secretKey) || secretKey in parseRegistryAddress(addresses, kind).settings;
    if (!hasCode(error, 'setup.needs-login') || !dialogue.canAsk || hasLogin) throw error;
    if (secretKey === passwordKey && !settings.has(accountKey))
      await dialogue.ask('account', '', async (typed) => settings.set(accountKey, typed));
    return dialogue.ask(secretKey === passwordKey ? 'password' : 'token', '', (typed) => {
      settings.set(secretKey, typed);
      return attempt();
    });
  }
}

/** The file gets whole URLs, however the addresses were typed. */
function withSchemes(edit: ConfigEdit): ConfigEdit {
  if (edit.key !== addressesKey || !Array.isArray(edit.value)) return edit;
  const urls = edit.value.map(String).map(withScheme);
  return { key: edit.key, value: urls.map(withPlainScheme) };
}

/** Only the driver can tell whether a login works. */
async function tryRegistry(
  { dialogue, file }: Situation,
  edits: readonly ConfigEdit[],
  mayBeDown: boolean,
): Promise<void> {
  const config = file.withEdits(edits);
  if (config === undefined) return;
  try {
    await readRegistry(config, dialogue.session.io.clock, 'syncer setup');
  } catch (error) {
    if (!hasCode(error, 'setup.no-registry')) throw error;
    // A large registry may take longer than this check.
    if (!mayBeDown && error.parameters.detail !== 'ETIMEDOUT') throw error;
  }
}
