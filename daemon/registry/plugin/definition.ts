// The definition of a driver, which authors write with `defineDriver` (../../driver-kit/README.md). Except for
// `create`, it is plain data that can be sent between threads.

import type { Login, RegistryAccess } from '../access.ts';
import type { BackgroundWrites } from '../background-writes.ts';
import type { DriverEnvironment, RegistryDriver } from '../driver.ts';
import type { AddressFacts, DriverOption, LocalText } from '../option-types.ts';
import type { ConsumerRules } from './consumer-rules.ts';
import type { ContentRules } from './content-rules.ts';

export type * from '../option-types.ts';

/**
 * Version of the definition, the calls and the common model. Raise it if existing drivers would no longer work
 * correctly.
 */
export const driverApi = 1;

export interface DriverDescription {
  /** The `driverApi` that the driver uses. */
  readonly api: number;
  /** What `status` calls the registry: one word in lower case. */
  readonly kind: string;
  readonly title: LocalText;
  /** The driver's own version. */
  readonly version: string;
  /** An SVG picture of at most 16 KiB. */
  readonly icon?: string | undefined;
  readonly options: Readonly<Record<string, DriverOption>>;
  /** `undefined` if it does not use `registry.addresses`. */
  readonly address?: AddressFacts | undefined;
  /** Which of `registry.credentials` it accepts. `undefined` disables this check. */
  readonly login?: readonly Login[] | undefined;
  /** Its own errors, by code. */
  readonly errors: Readonly<Record<string, LocalText>>;
  /** Which content its registry cannot store. */
  readonly content: ContentRules;
  /** What consumers at its registry get. */
  readonly consumers?: ConsumerRules | undefined;
  /** How many leases to renew in one call. */
  readonly renewBatchSize: number;
}

/** The driver itself, without what its description already contains. */
type DriverCalls = Omit<
  RegistryDriver,
  'kind' | 'normalise' | 'losses' | 'renewBatchSize' | 'background'
>;

/**
 * An external driver. `awaited`, `consumerView`, `longestLeaseSeconds` and `writesPerCall` have no effect: the syncer does
 * not read them from a driver that has its own thread.
 */
export type PluginDriver = Omit<DriverCalls, 'builtIn'>;

/** Built-in drivers run in the syncer's own thread, so they can provide functions if `content` is not enough. */
export type BuiltInDriver = DriverCalls & Partial<Pick<RegistryDriver, 'normalise' | 'losses'>>;

export interface PluginEnvironment extends DriverEnvironment {
  /** The settings that all kinds share, such as addresses and login. */
  readonly registry: RegistryAccess;
  /** Returns the code and text of one of the driver's own errors. */
  readonly errorText: (code: string, detail?: string) => string;
}

export interface BuiltInEnvironment extends PluginEnvironment {
  /** Every write that is not part of a call from the engine must go through this. */
  readonly background: BackgroundWrites;
}

export type OptionValues = Readonly<
  Record<string, string | number | boolean | readonly string[] | undefined>
>;

export interface DriverDefinition extends DriverDescription {
  /** Creates the driver without calling the registry. Throws for invalid options that only the driver can detect. */
  create(options: OptionValues, environment: PluginEnvironment): PluginDriver;
}

/** A definition in which everything with a default may be omitted. */
export type DriverDraft = Pick<DriverDefinition, 'api' | 'kind' | 'title' | 'create'> &
  Partial<Omit<DriverDefinition, 'api' | 'kind' | 'title' | 'create'>>;

/** Adds the defaults. A module exports the result as `driver`. */
export function defineDriver<const Draft extends DriverDraft>(
  draft: Draft,
): DriverDefinition & Draft {
  return {
    version: '0.0.0',
    options: {},
    errors: {},
    content: {},
    renewBatchSize: 100,
    ...draft,
  };
}

export function inLanguage(text: LocalText, language: string): string {
  return language === 'zh-CN' ? (text['zh-CN'] ?? text.en) : text.en;
}

/** Returns the description of an option, with its allowed values. */
export function describeOption({ about, words = [] }: DriverOption, language: string): string {
  return inLanguage(about, language) + (words.length === 0 ? '' : ` (${words.join(', ')})`);
}

/** Returns `errorText` for a driver with these errors. */
export function errorTextOf({
  errors,
}: Pick<DriverDescription, 'errors'>): PluginEnvironment['errorText'] {
  return (code, detail = '') => {
    const text = errors[code]?.en;
    if (text === undefined) throw new TypeError(`the driver's definition has no error '${code}'`);
    return `${code}: ${text}${detail === '' ? '' : ` (${detail})`}`;
  };
}
