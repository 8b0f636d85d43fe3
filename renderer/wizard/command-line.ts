// The answers of the wizard as the commands that do the same.

import { flagsOf } from '../../proto/flags.ts';
import { parseRegistryAddress } from '../../proto/text/registry-address.ts';
import type { Translate } from '../../proto/text/translate.ts';
import { shellWord } from '../../proto/text/typed-text.ts';

/** Options of the driver have no flags. */
const optionPrefix = 'registry.options.';

export interface Answers {
  /** By key of the configuration. */
  readonly values: ReadonlyMap<string, unknown>;
  /** Of an invitation; empty if there is none. */
  readonly code: string;
  readonly isCodeUsed: boolean;
  /** Whether two more syncers are to be invited. */
  readonly addsSyncers?: boolean;
}

/** Returns `syncer daemon …` with one flag a line, and the join. The password is never part of it. */
export function toCommands(
  { values, code, isCodeUsed, addsSyncers }: Answers,
  t: Translate,
): string {
  const parts = [...values].flatMap(([key, value]) => {
    const [flag] = flagsOf(key);
    const text = Array.isArray(value) ? value.join(',') : String(value);
    const shown = key === 'registry.addresses' ? parseRegistryAddress(text).shown : text;
    return flag === undefined ? [] : [`${flag} ${shellWord(shown)}`];
  });
  const login = [
    ...(values.has('registry.credentials.account') ? [`# ${t('ui.wizard.command.login')}`] : []),
    ...(values.has('registry.credentials.token') ? [`# ${t('ui.wizard.command.token')}`] : []),
  ];
  const join = isCodeUsed
    ? [`# ${t('ui.wizard.command.join-used')}`, 'syncer join CODE']
    : [`# ${t('ui.wizard.command.join')}`, `syncer join ${code.trim().replaceAll(/\W+/g, '-')}`];
  const syncers =
    addsSyncers === true ? [`# ${t('ui.wizard.command.three')}`, 'syncer replicas invite'] : [];
  const options = [...values].flatMap(([key, value]) =>
    key.startsWith(optionPrefix)
      ? [`${key.slice(optionPrefix.length)}: ${JSON.stringify(value)}`]
      : [],
  );
  const variable =
    options.length === 0 ? '' : `SYNCER_REGISTRY_DEFAULTS=${shellWord(options.join(', '))} `;
  const closed = values.has('pool.closedByDefault') ? 'SYNCER_POOL_CLOSED_BY_DEFAULT=true ' : '';
  const daemon = [`${closed}${variable}syncer daemon`, ...parts].join(' \\\n  ');
  return [...login, daemon, ...(code === '' ? [] : join), ...syncers].join('\n');
}
