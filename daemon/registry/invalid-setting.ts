// Why a built-in driver rejects its settings: as a message for logs, and as data that can be translated.

/** The names are those of the texts under `config.expects`, apart from the last three. */
export type Expectation =
  | {
      readonly is:
        | 'base-url'
        | 'etcd-address'
        | 'namespace'
        | 'node-folder'
        | 'one-scheme'
        | 'tenant';
    }
  | { readonly is: 'one-folder'; readonly folders: string }
  | { readonly is: 'one-of'; readonly words: string }
  | { readonly is: 'own-folder'; readonly other: string }
  | { readonly is: 'partner'; readonly of: string }
  | { readonly is: 'usable'; readonly reason: string }
  | { readonly is: 'readable'; readonly file: string; readonly reason: string };

export class InvalidSettingError extends Error {
  /** An option of the driver, or a key below `registry`. */
  readonly setting: string;
  readonly expected: Expectation;

  constructor(setting: string, detail: string, expected: Expectation) {
    super(`${setting}: ${detail}`);
    this.setting = setting;
    this.expected = expected;
  }
}
