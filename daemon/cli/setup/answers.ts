// What flags and variables tell `syncer setup`.

import { resolve } from 'node:path';
import { isRole } from '../../../proto/control/roles.ts';
import { SyncerError, wrongArgument } from '../../../proto/errors.ts';
import type { Environment } from '../../../proto/service/paths.ts';
import { codeIn } from '../../../proto/text/invite-code.ts';
import { addressesKey } from '../../../proto/text/registry-address.ts';
import { withoutQuotes } from '../../../proto/text/typed-text.ts';
import { checkValue } from '../../config/check.ts';
import { correctValue } from '../../config/typed-value.ts';
import { optionsKey } from '../../config/driver-options.ts';
import { configKeys } from '../../config/keys.ts';
import { readEnvironment, readFlags } from '../../config/layers.ts';
import { configErrorOf, errorOf } from '../../config/live/errors.ts';
import type { ConfigEdit } from '../../config/live/types.ts';
import { withOptionDefaults } from '../../config/option-defaults.ts';
import { isPortable } from '../../config/live/portable.ts';
import { readCode } from '../../mesh/trust/code.ts';
import { repeatedOption, textOption, type OptionValues } from '../command.ts';
import { configInput } from '../config-options.ts';
import { readGiven } from '../read-file.ts';
import { homeDirectory } from '../../../proto/system/home-directory.ts';

/** By key of the configuration. */
export type Settings = Map<string, unknown>;

export interface Enrolment {
  /** A code, or `@FILE`. */
  readonly invitation: string | undefined;
  readonly manager: string | undefined;
  /** Without one, a new manager is an admin, and a known one keeps its role. */
  readonly role: string | undefined;
}

/** Throws `request.…`. */
export function readEnrolment(options: OptionValues, environment: Environment): Enrolment {
  const read = (option: string, flag: string, variable: string): string | undefined => {
    const typed = textOption(options, option)?.trim();
    // With `--invitation "$UNSET"`, the machine would start a pool of its own.
    if (typed === '') throw missing(flag);
    return typed ?? (withoutQuotes(environment[variable] ?? '') || undefined);
  };
  const invitation = read('invitation', '--invitation <code>', 'SYNCER_INVITATION');
  const manager = read('managedBy', '--managed-by <member>', 'SYNCER_MANAGED_BY');
  const word = read('role', '--role <role>', 'SYNCER_MANAGER_ROLE');
  const role = word === 'admin' ? 'administrator' : word;
  if (role !== undefined && !isRole(role))
    throw wrongArgument('SYNCER_MANAGER_ROLE', role, 'viewer, operator, admin');
  if (options.role !== undefined && manager === undefined) throw missing('--managed-by <member>');
  return { invitation, manager, role };
}

/** Returns the code of an invitation, also from the line that `syncer invite` prints. Throws if it is none. */
export function codeOf(invitation: string): string {
  const text = invitation.startsWith('@') ? readGiven(invitation.slice(1)) : invitation;
  const code = codeIn(text).trim();
  readCode(code);
  return code;
}

/** Returns the settings as they are to be stored, because a service gets no variable of this shell. Throws the first problem. */
export function readSettings(options: OptionValues, environment: Environment): Settings {
  const flags = readFlags(configInput(options, { environment }).flags);
  const variables = withOptionDefaults(readEnvironment(environment), environment);
  const reading = {
    variables: { HOME: homeDirectory(), ...environment },
    notices: [],
    sealing: undefined,
  };
  const problems = [...flags.problems, ...variables.problems];
  const settings = inheritedSettings(repeatedOption(options, 'set'));
  for (const key of configKeys) {
    const { path } = key;
    const raw = flags.values.get(path) ?? variables.values.get(path);
    if (raw === undefined || path === 'dataDir') continue;
    if (path === optionsKey) {
      for (const [name, value] of Object.entries(raw.value as object))
        settings.set(`${path}.${name}`, value);
    } else if (path === addressesKey) {
      // What it means depends on the kind, which is not known yet.
      if (String(raw.value).trim() !== '') settings.set(path, raw.value);
    } else {
      const value = correctValue(key, raw, reading);
      problems.push(...checkValue(path, key.schema, { ...raw, value }, key.secret));
      // The daemon has another working directory.
      const isPath = key.remote === 'file' ? value !== 'none' : isRelativeProgram(path, value);
      settings.set(path, isPath && typeof value === 'string' ? resolve(value) : value);
    }
  }
  if (problems[0] !== undefined) throw errorOf(configErrorOf(problems[0]));
  return settings;
}

/** Reads `--set`, with which the line for a replacement passes on the settings of the former machine. */
function inheritedSettings(assignments: readonly string[]): Settings {
  const refuse = (typed: string) => wrongArgument('--set', typed, 'guard.count=80');
  const settings: Settings = new Map();
  for (const assignment of assignments) {
    const [key = '', json = ''] = assignment.split(/=(.*)/s);
    try {
      settings.set(key, JSON.parse(json));
    } catch {
      throw refuse(key);
    }
  }
  for (const key of settings.keys())
    if (!isPortable(key, settings.get('registry.kind'))) throw refuse(key);
  return settings;
}

function isRelativeProgram(key: string, value: unknown): boolean {
  return ['registry.kind', 'cluster.etcdBinary'].includes(key) && String(value).startsWith('.');
}

export function missing(argument: string): SyncerError {
  return new SyncerError('request.missing-argument', { argument, command: 'syncer setup' });
}

export function editsOf(settings: Iterable<readonly [string, unknown]>): readonly ConfigEdit[] {
  return [...settings].map(([key, value]) => ({ key, value }));
}

/** Returns a value as a flag would have it; empty if there is none. */
export function asText(value: unknown): string {
  return [value].flat().join(',');
}
