export type Environment = Readonly<Record<string, string | undefined>>;

/** Returns the value of a variable. An empty one counts as unset, because CI passes missing secrets that way. */
export function variable(environment: Environment, name: string): string | undefined {
  return environment[name] === '' ? undefined : environment[name];
}

/**
 * Returns the environment for a program under test. The daemon takes every SYNCER_ variable for a setting, and
 * refuses those of packaging, such as SYNCER_UPDATE_FEED.
 */
export function withoutSettings(environment: Environment): Environment {
  const others = Object.entries(environment).filter(([name]) => !name.startsWith('SYNCER_'));
  return { ...Object.fromEntries(others), SYNCER_LANG: 'en' };
}
