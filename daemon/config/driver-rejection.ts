// Turns the refusal of a built-in driver to begin with its settings into a problem with the key, the value and its line.

import { InvalidSettingError } from '../registry/invalid-setting.ts';
import type { DriverName } from '../registry/driver-names.ts';
import { kinds } from '../registry/catalog/kinds.ts';
import { optionsKey } from './driver-options.ts';
import type { LoadedConfig } from './load.ts';
import { showValue, sourceName, type ConfigProblem, type Message } from './problems.ts';
import type { Config } from './schema.ts';

export function problemOfRejection(
  refusal: Error,
  { kind, options }: Config['registry'],
  entries: LoadedConfig['entries'],
): ConfigProblem {
  const name = refusal instanceof InvalidSettingError ? refusal.setting : 'kind';
  const isOption = Object.hasOwn(kinds[kind as DriverName].options, name);
  const key = isOption ? `${optionsKey}.${name}` : `registry.${name}`;
  // A missing key has no source, so the message names that of the option that needs it.
  const isMissing = refusal instanceof InvalidSettingError && refusal.expected.is === 'partner';
  const entry = entries.find((one) => one.key === (isOption || isMissing ? optionsKey : key));
  const source = sourceName(entry?.source ?? { kind: 'default' });
  const value = showValue(isOption ? options[name] : entry?.value);
  const wrongValue = (expects: Message): ConfigProblem => ({
    code: 'config.wrong-value',
    parameters: { key, value, source, nearest: 'none' },
    expects,
  });
  if (!(refusal instanceof InvalidSettingError)) {
    return wrongValue({ key: 'config.expects.other', parameters: { detail: refusal.message } });
  }
  const { expected } = refusal;
  if (expected.is === 'partner') {
    const parameters = { key: `${optionsKey}.${expected.of}`, source, needs: key, why: 'pair' };
    return { code: 'config.incomplete', parameters };
  }
  if (expected.is === 'readable') {
    const { file, reason } = expected;
    return { code: 'tls.file-unreadable', parameters: { key, file, reason } };
  }
  if (expected.is === 'usable') {
    return { code: 'config.unusable-file', parameters: { key, reason: expected.reason } };
  }
  const { is, ...parameters } = expected;
  return wrongValue({ key: `config.expects.${is}`, parameters });
}
