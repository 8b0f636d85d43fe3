// Finds the driver for a name: a built-in one, or an external one with its description.

import { errorMessage } from '../../../proto/error-message.ts';
import { nearest } from '../../support/nearest.ts';
import { driverNames, type DriverName } from '../driver-names.ts';
import type { DriverDescription } from './definition.ts';
import { describeDriver } from './describe.ts';
import { isPath, locateDriver, type DriverLocation } from './locate.ts';

export type ChosenDriver =
  | { readonly kind: 'built-in'; readonly name: DriverName }
  | {
      readonly kind: 'plugin';
      readonly location: DriverLocation;
      readonly description: DriverDescription;
    };

/** Neither a built-in driver nor an installed package has this name. */
export class UnknownDriver extends Error {}

const chosen = new Map<string, ChosenDriver>();

/**
 * Returns the driver for `wanted`. Relative paths start at `directory`. An external driver is loaded once, in a thread
 * of its own, and this function waits for it. Throws an error with the reason and the remedy.
 */
export function chooseDriver(wanted: string, directory = process.cwd()): ChosenDriver {
  const name = driverNames.find((builtIn) => builtIn === wanted);
  if (name !== undefined) return { kind: 'built-in', name };
  const location = locate(wanted, directory);
  const key = `${location.url} ${wanted}`;
  const found = chosen.get(key) ?? {
    kind: 'plugin',
    location,
    description: describeDriver(location),
  };
  chosen.set(key, found);
  return found;
}

/** A single word is more likely a misspelt built-in name than a package. */
function locate(wanted: string, directory: string): DriverLocation {
  if (isPath(wanted)) return locateDriver(wanted, directory);
  try {
    return locateDriver(wanted, directory);
  } catch (error) {
    const near = nearest(wanted, driverNames);
    throw new UnknownDriver(
      `there is no registry driver '${wanted}'` +
        (near === undefined ? '' : `; the nearest is '${near}'`) +
        ` (there are: ${driverNames.join(', ')}); and as a package or a file: ` +
        errorMessage(error),
      { cause: error },
    );
  }
}
