/**
 * Returns the environment of this process without its `SYNCER_*` variables. Otherwise, a variable like
 * `SYNCER_SC_ADDR` in the developer's shell would configure the process under test. The language is English,
 * whatever the developer's system uses.
 */
export function cleanEnvironment(): NodeJS.ProcessEnv {
  const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith('SYNCER_'));
  return { ...Object.fromEntries(inherited), SYNCER_LANG: 'en' };
}
