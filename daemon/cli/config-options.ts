// Loads the configuration that the options of a command name.

import { closeSync, existsSync, openSync } from 'node:fs';
import type { ConfigInput } from '../config/input.ts';
import { configKeys } from '../config/keys.ts';
import { configFileOf, namedFileOf, type LoadedConfig } from '../config/load.ts';
import { loadChecked } from '../app/load-checked.ts';
import { createSealing } from '../config/sealing.ts';
import { sealingKey } from '../../proto/system/sealing-key.ts';
import { servicePaths, type ServicePaths } from '../../proto/service/paths.ts';
import { thisMachine } from '../config/machine.ts';
import type { OptionValues } from './command.ts';
import { configFlags } from './config/flags.ts';
import type { CliIo } from './io.ts';
import { readWithRights } from './read-file.ts';
import { becomeUserOf, noteDataDir } from '../config/service-user.ts';

/** Returns what the configuration is loaded from: options, environment, files, machine. */
export function configInput(options: OptionValues, io: Pick<CliIo, 'environment'>): ConfigInput {
  const key = sealingKey();
  const input: ConfigInput = {
    flags: configFlags(options),
    environment: io.environment,
    readFile(file) {
      becomeUserOf(file);
      return readWithRights(file);
    },
    machine: thisMachine(io.environment),
    sealing: key === undefined ? undefined : createSealing(Buffer.from(key, 'base64')),
  };
  const dataDir = input.flags.dataDir ?? io.environment.SYNCER_DATA_DIR;
  if (dataDir !== undefined) noteDataDir(dataDir);
  const file = namedFileOf(input);
  if (file !== undefined) becomeUserOf(file);
  // Only now, because the default directories are those of the user.
  return { ...input, machine: thisMachine(io.environment, enterDataDir) };
}

function enterDataDir(directory: string): void {
  noteDataDir(directory);
  becomeUserOf(directory);
}

/**
 * Adds the paths of the packaged service if no option or variable is set and this user has no settings of their own. In
 * that case, people want to check or repair the configuration of the service.
 */
export function orOfService(
  options: OptionValues,
  io: Pick<CliIo, 'environment'>,
  service: Omit<ServicePaths, 'operatorDirectory'> | undefined = servicePaths(
    process.platform,
    io.environment,
  ),
): OptionValues {
  if (service === undefined) return options;
  const isSaid =
    Object.keys(configFlags(options)).length > 0 ||
    ['SYNCER_CONFIG', ...configKeys.map(({ variable = '' }) => variable)].some(
      (name) => (io.environment[name] ?? '') !== '',
    );
  const isOther = isSaid || existsSync(configFileOf(configInput(options, io)) ?? '');
  if (isOther || !isReadable(service.configFile)) return options;
  return { ...options, config: service.configFile, dataDir: service.dataDirectory };
}

/** Opens the file, because `access` ignores ACLs on Windows. */
function isReadable(file: string): boolean {
  // Root does not open what may be a link to a device.
  if (process.getuid?.() === 0) return existsSync(file);
  try {
    closeSync(openSync(file, 'r'));
    return true;
  } catch {
    return false;
  }
}

/** Loads the configuration that the options and the environment give. Throws only `runtime.service-user`. */
export function loadFrom(options: OptionValues, io: Pick<CliIo, 'environment'>): LoadedConfig {
  const loaded = loadChecked(configInput(options, io));
  // Loading may not get as far as the data directory, which some commands use all the same.
  const dataDir = loaded.entries.find(({ key }) => key === 'dataDir')?.value;
  if (typeof dataDir === 'string') enterDataDir(dataDir);
  return loaded;
}
