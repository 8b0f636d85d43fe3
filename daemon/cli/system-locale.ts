// The user's language on systems that keep it in their settings instead of in LANG.

/** Returns a language tag such as `zh-Hans-CN` on Windows and macOS. Elsewhere only the variables count. */
export function systemLocale(): string | undefined {
  if (process.platform === 'win32') return new Intl.DateTimeFormat().resolvedOptions().locale;
  if (process.platform !== 'darwin') return undefined;
  const { spawnSync } = process.getBuiltinModule('node:child_process');
  // On macOS, Intl only looks at the variables.
  const { status, stdout } = spawnSync('/usr/bin/defaults', ['read', '-g', 'AppleLanguages'], {
    encoding: 'utf8',
    timeout: 2_000,
  });
  return status === 0 ? firstAppleLanguage(stdout) : undefined;
}

/** Returns the preferred language in a property list such as `("zh-Hans-CN", en)`. */
export function firstAppleLanguage(list: string): string | undefined {
  return /^\(\s*"?([\w-]+)/.exec(list)?.[1];
}
