// The command line of the desktop program: `--hidden`, `--profile-dir=DIR`, `--policy-file=FILE`.

export interface CommandLine {
  /** Starts without a window, only with the tray icon (as at login). */
  readonly hidden: boolean;
  /** Settings and state of a profile of its own. */
  readonly profile: string | undefined;
  /** A policy to try out. Only a checkout accepts it, so that users cannot choose their own. */
  readonly policyFile: string | undefined;
}

/** Reads the arguments, and ignores those for Electron. */
export function readCommandLine(argv: readonly string[]): CommandLine {
  const valueOf = (flag: string) => argv.find((word) => word.startsWith(flag))?.slice(flag.length);
  return {
    hidden: argv.includes('--hidden'),
    profile: valueOf('--profile-dir='),
    policyFile: valueOf('--policy-file='),
  };
}

/** Returns the arguments that start the program again with the same profile, and with its window. */
export function restartArguments(argv: readonly string[]): string[] {
  return argv.slice(1).filter((word) => word !== '--hidden');
}
