// Imports a driver's module. Runs only in the driver's own thread, so that errors, output and timers of the module stay
// there.

import { readDescription } from './validation.ts';
import type { DriverDefinition, DriverDescription } from './definition.ts';
import { provideKit } from './provide-kit.ts';

/** Returns the export `driver` of the module at `url`, or its default export. Throws an error if there is none. */
export async function loadDefinition(
  url: string,
): Promise<{ readonly definition: DriverDefinition; readonly description: DriverDescription }> {
  provideKit();
  const module = (await import(url)) as { readonly driver?: unknown; readonly default?: unknown };
  const found = module.driver ?? module.default;
  if (typeof found !== 'object' || found === null) {
    throw new Error('it exports no driver: write `export const driver = defineDriver({ … })`');
  }
  const { create, ...data } = found as Partial<DriverDefinition>;
  const description = readDescription(data);
  if (typeof create !== 'function')
    throw new Error('its definition is wrong: create is no function');
  return { definition: found as DriverDefinition, description };
}
