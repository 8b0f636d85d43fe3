// Lints Svelte, whose markup oxlint cannot read, with the rules that oxlint applies to all scripts.
import svelte from 'eslint-plugin-svelte';
import { defineConfig } from 'eslint/config';
import tseslint from 'typescript-eslint';
import syncer from './build/lint/plugin.ts';
import { compilerRules, javascriptRules, ownRules, typescriptRules } from './build/lint/rules.ts';

/** @param {string} name The name of a rule in oxlint, whose core rules also know TypeScript. */
function nameInEslint(name) {
  const bare = name.replace('typescript/', '');
  return bare in tseslint.plugin.rules ? `@typescript-eslint/${bare}` : name;
}

const rules = Object.entries({
  ...javascriptRules,
  ...compilerRules,
  ...typescriptRules,
  ...ownRules,
});

export default defineConfig(
  svelte.configs.recommended,
  {
    files: ['**/*.svelte', '**/*.svelte.ts'],
    languageOptions: { parserOptions: { parser: tseslint.parser } },
    // Reactivity goes through runes; a Map or URLSearchParams made in passing is no state.
    rules: { 'svelte/prefer-svelte-reactivity': 'off' },
  },
  {
    // oxlint checks the types of `.svelte.ts`. Here, each of them would make TypeScript load the project again.
    files: ['**/*.svelte'],
    languageOptions: {
      parserOptions: {
        projectService: true,
        tsconfigRootDir: import.meta.dirname,
        extraFileExtensions: ['.svelte'],
      },
    },
    plugins: { '@typescript-eslint': tseslint.plugin, syncer },
    rules: {
      ...Object.fromEntries(rules.map(([name, setting]) => [nameInEslint(name), setting])),
      // Runes are declared with `let` and assigned by Svelte.
      'prefer-const': 'off',
    },
  },
);
