// How a driver declares its options and its address.

/** Without a Chinese text, the English one is shown. */
export interface LocalText {
  readonly en: string;
  readonly 'zh-CN'?: string | undefined;
}

/** One option of a driver: `registry.options.<name>` in the configuration. */
export interface DriverOption {
  readonly type: 'text' | 'number' | 'whole-number' | 'boolean' | 'list';
  readonly about: LocalText;
  readonly required?: boolean | undefined;
  readonly default?: string | number | boolean | readonly string[] | undefined;
  /** Never displayed. */
  readonly secret?: boolean | undefined;
  /** The text is the path of a file. */
  readonly file?: boolean | undefined;
  /** The allowed values of a text, or the usual items of a list. */
  readonly words?: readonly string[] | undefined;
  /** A list accepts only its `words`. Otherwise they are suggestions. */
  readonly onlyWords?: boolean | undefined;
  readonly minimum?: number | undefined;
  readonly maximum?: number | undefined;
}

export interface AddressFacts {
  /** The default address of such a registry, with its scheme. */
  readonly usual: string;
  /** Whether a path may follow the port. */
  readonly path?: boolean | undefined;
  /** Built-in drivers only. A regular expression for the path that the driver adds itself, with which no address may end. */
  readonly apiPath?: string | undefined;
}

export type DriverOptions = Readonly<Record<string, DriverOption>>;

type ValueOf<Option extends DriverOption> = Option extends { type: 'number' | 'whole-number' }
  ? number
  : Option extends { type: 'boolean' }
    ? boolean
    : Option extends { type: 'list' }
      ? readonly string[]
      : Option extends { words: readonly (infer Word)[] }
        ? Word
        : string;

type Sure<Options> = {
  [Name in keyof Options]: Options[Name] extends { default: unknown } | { required: true }
    ? Name
    : never;
}[keyof Options];

/** Infers the types of the values from options that are declared `as const`. */
export type OptionValuesOf<Options extends DriverOptions> = {
  readonly [Name in Sure<Options>]: ValueOf<Options[Name]>;
} & { readonly [Name in Exclude<keyof Options, Sure<Options>>]?: ValueOf<Options[Name]> };
