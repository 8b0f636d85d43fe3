// Lints all scripts, with types. In Svelte components it checks only the imports: eslint.config.js does the rest.
import { defineConfig } from 'oxlint';
import { compilerRules, javascriptRules, ownRules, typescriptRules } from './build/lint/rules.ts';

export default defineConfig({
  plugins: ['typescript', 'import'],
  jsPlugins: ['./build/lint/plugin.ts'],
  categories: { correctness: 'off' },
  options: {
    typeAware: true,
    reportUnusedDisableDirectives: 'error',
    respectEslintDisableDirectives: false,
  },
  ignorePatterns: ['proto/gen/', 'test/fixtures/'],
  rules: {
    'import/no-cycle': ['error', { ignoreExternal: true, ignoreTypes: false }],
    'import/no-default-export': 'error',
  },
  overrides: [
    { files: ['**/*.ts'], rules: { ...javascriptRules, ...typescriptRules, ...ownRules } },
    {
      files: ['**/*.{js,mjs}'],
      env: { builtin: true },
      rules: { ...javascriptRules, ...compilerRules, ...ownRules, 'no-undef': 'error' },
    },
    {
      files: ['**/*.test.ts', 'test/**/*.ts', 'daemon/driver-kit/conformance/**/*.ts'],
      rules: {
        'typescript/no-explicit-any': 'off',
        'typescript/no-non-null-assertion': 'off',
        'typescript/no-unsafe-argument': 'off',
        'typescript/no-unsafe-assignment': 'off',
        'typescript/no-unsafe-call': 'off',
        'typescript/no-unsafe-member-access': 'off',
        'typescript/no-unsafe-return': 'off',
        'typescript/unbound-method': 'off',
      },
    },
    { files: ['test/**/*.ts', '**/*.fixture.ts'], rules: { 'syncer/no-module-hooks': 'error' } },
    {
      files: ['**/*.test.ts'],
      rules: { 'syncer/no-module-hooks': 'off', 'syncer/unix-in-tests': 'error' },
    },
    // Windows runs none of the first, and `describeShell` tags the second.
    { files: ['test/{interop,desktop}/**'], rules: { 'syncer/unix-in-tests': 'off' } },
    { files: ['daemon/**/*.ts'], rules: { 'syncer/declared-data-files': 'error' } },
    {
      files: ['**/*.{test,fixture}.ts', 'daemon/store/data-dir/*.ts'],
      rules: { 'syncer/declared-data-files': 'off' },
    },
    // Runes are declared with `let` and assigned by Svelte.
    { files: ['**/*.svelte.ts'], rules: { 'prefer-const': 'off' } },
    {
      files: ['*.config.{js,ts}', 'build/*.config.{js,ts}', 'build/lint/plugin.ts'],
      rules: { 'import/no-default-export': 'off' },
    },
  ],
});
