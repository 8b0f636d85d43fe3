// Checks the values of a driver's own options, and adds defaults.

import type { RegistryAccess } from '../access.ts';
import { shapeOfOptions } from '../settings.ts';
import { firstIssue } from './validation.ts';
import type { DriverDescription, OptionValues } from './definition.ts';

/** Throws an error that names the first mistake. */
export function completeOptions(
  { kind, options }: Pick<DriverDescription, 'kind' | 'options'>,
  given: Readonly<Record<string, unknown>>,
): OptionValues {
  const parsed = shapeOfOptions(options).safeParse(given);
  if (parsed.success) return parsed.data as OptionValues;
  throw new Error(`registry.options of driver '${kind}': ${firstIssue(parsed.error)}`);
}

/**
 * Whether `registry.options.credentials` is a login and not an option of the driver. A token file can only be given
 * there.
 */
export function takesCredentials({
  login = [],
  options,
}: Pick<DriverDescription, 'login' | 'options'>): boolean {
  return login.length > 0 && !Object.hasOwn(options, 'credentials');
}

/** Returns the access to the registry, and the options without the credentials that belong to it. */
export function splitCredentials(
  description: Pick<DriverDescription, 'login' | 'options'>,
  registry: RegistryAccess,
  given: Readonly<Record<string, unknown>>,
): { readonly registry: RegistryAccess; readonly own: Readonly<Record<string, unknown>> } {
  const { credentials, ...own } = given;
  if (credentials === undefined || !takesCredentials(description)) return { registry, own: given };
  return { registry: { credentials, ...registry } as RegistryAccess, own };
}
