// One lint for the whole tree: type-aware rules, and the import direction between the parts.
import path from 'node:path';
import eslint from '@eslint/js';
import { createNodeResolver, importX } from 'eslint-plugin-import-x';
import svelte from 'eslint-plugin-svelte';
import { defineConfig } from 'eslint/config';
import tseslint from 'typescript-eslint';
import { importViolation } from './build/import-zones.ts';

/** The programs share only `proto`. */
const zones = [
  { target: './proto', from: ['./daemon', './main', './renderer', './test'] },
  { target: './daemon', from: ['./main', './renderer', './test', './build'] },
  { target: './main', from: ['./daemon', './renderer', './test', './build'] },
  { target: './renderer', from: ['./daemon', './main', './test', './build'] },
];

const daemon = path.join(import.meta.dirname, 'daemon');

/**
 * Enforces build/import-zones.ts.
 * @type {import('eslint').Rule.RuleModule}
 */
const importZones = {
  create(context) {
    /** @param {string} file */
    const belowDaemon = (file) => path.relative(daemon, file).replaceAll(path.sep, '/');
    return {
      /** @param {import('eslint').Rule.Node & { value: unknown }} source */
      'ImportDeclaration > .source, ImportExpression > .source, ExportNamedDeclaration > .source, ExportAllDeclaration > .source'(
        source,
      ) {
        if (typeof source.value !== 'string' || !source.value.startsWith('.')) return;
        const imported = belowDaemon(path.resolve(context.filename, '..', source.value));
        if (imported.startsWith('../')) return;
        const message = importViolation(belowDaemon(context.filename), imported);
        if (message !== undefined) context.report({ node: source, message });
      },
    };
  },
};

/** What shows that an expression is a file URL. `:has()` would be shorter, but is evaluated for every node. */
const fileUrls = [
  'arguments.0.object.type="MetaProperty"',
  'arguments.1.object.type="MetaProperty"',
  'arguments.0.callee.object.type="MetaProperty"',
  'callee.name="pathToFileURL"',
];

const restrictedSyntax = [
  {
    selector: 'ObjectExpression > SpreadElement > ObjectExpression',
    message: 'Write the properties out: this spread only copies an object.',
  },
  {
    selector:
      'ImportDeclaration[source.value="zod"][importKind="value"] > ImportSpecifier[imported.name="z"]',
    message: 'This bundles all of zod, with every language. Use `import * as z`.',
  },
  {
    // `new URL(…, import.meta.url).pathname` and `pathToFileURL(…).pathname`, also when destructured.
    selector: [
      ['MemberExpression[property.name="pathname"]', 'object'],
      ['VariableDeclarator[id.properties.0.key.name="pathname"]', 'init'],
    ]
      .flatMap(([node, url]) => fileUrls.map((test) => `${node}[${url}.${test}]`))
      .join(', '),
    message:
      'The pathname of a file URL is percent-encoded, and starts with "/C:" on Windows. Use fileURLToPath.',
  },
];

export default defineConfig(
  {
    ignores: [
      'node_modules/',
      'dist/',
      'daemon/driver-kit/dist/',
      'coverage/',
      'proto/gen/',
      'test/fixtures/',
    ],
  },
  eslint.configs.recommended,
  tseslint.configs.strictTypeChecked,
  tseslint.configs.stylisticTypeChecked,
  {
    plugins: { 'import-x': importX },
    languageOptions: {
      parserOptions: {
        projectService: true,
        tsconfigRootDir: import.meta.dirname,
        // For all files, because TypeScript reloads every project whenever this differs from one file to the next.
        extraFileExtensions: ['.svelte'],
      },
    },
    settings: {
      'import-x/resolver-next': [createNodeResolver({ extensions: ['.ts', '.js', '.json'] })],
    },
    rules: {
      'import-x/no-restricted-paths': ['error', { basePath: import.meta.dirname, zones }],
      'import-x/no-default-export': 'error',
      'import-x/no-cycle': ['error', { ignoreExternal: true }],
      'no-restricted-syntax': ['error', ...restrictedSyntax],
      '@typescript-eslint/consistent-type-definitions': ['error', 'interface'],
      '@typescript-eslint/switch-exhaustiveness-check': [
        'error',
        { considerDefaultExhaustiveForUnions: true },
      ],
      '@typescript-eslint/restrict-template-expressions': [
        'error',
        { allowNumber: true, allowBoolean: true },
      ],
      '@typescript-eslint/no-confusing-void-expression': ['error', { ignoreArrowShorthand: true }],
      '@typescript-eslint/no-unused-vars': [
        'error',
        { argsIgnorePattern: '^_', varsIgnorePattern: '^_', ignoreRestSiblings: true },
      ],
      // `Map` keys and array indices are checked by noUncheckedIndexedAccess where it matters.
      '@typescript-eslint/no-non-null-assertion': 'error',
      '@typescript-eslint/no-unnecessary-condition': [
        'error',
        { allowConstantLoopConditions: true },
      ],
      '@typescript-eslint/require-await': 'off',
    },
  },
  {
    files: ['daemon/**/*.ts'],
    // A test may connect its subject to the parts above it.
    ignores: ['**/*.test.ts', '**/*.fixture.ts'],
    plugins: { syncer: { rules: { 'import-zones': importZones } } },
    rules: { 'syncer/import-zones': 'error' },
  },
  {
    files: ['**/*.test.ts', 'test/**/*.ts', 'daemon/driver-kit/conformance/**/*.ts'],
    rules: {
      '@typescript-eslint/no-explicit-any': 'off',
      '@typescript-eslint/no-non-null-assertion': 'off',
      '@typescript-eslint/no-unsafe-assignment': 'off',
      '@typescript-eslint/no-unsafe-member-access': 'off',
      '@typescript-eslint/no-unsafe-argument': 'off',
      '@typescript-eslint/no-unsafe-call': 'off',
      '@typescript-eslint/no-unsafe-return': 'off',
      '@typescript-eslint/unbound-method': 'off',
    },
  },
  {
    files: ['test/**/*.ts', '**/*.fixture.ts'],
    ignores: ['**/*.test.ts'],
    rules: {
      'no-restricted-syntax': [
        'error',
        ...restrictedSyntax,
        {
          selector:
            'Program > ExpressionStatement > CallExpression[callee.name=/^(before|after)(Each|All)$/]',
          message:
            'Test files share modules, so only the first one would get this hook. Use onTestFinished.',
        },
      ],
    },
  },
  svelte.configs.recommended,
  {
    files: ['**/*.svelte', '**/*.svelte.ts'],
    languageOptions: {
      parserOptions: { parser: tseslint.parser },
    },
    rules: {
      // Runes are declared with `let` and assigned by Svelte.
      'prefer-const': 'off',
      // TypeScript knows the names of the browser.
      'no-undef': 'off',
      // Reactivity goes through runes; a Map or URLSearchParams made in passing is no state.
      'svelte/prefer-svelte-reactivity': 'off',
    },
  },
  {
    files: [
      'eslint.config.js',
      'build/*.config.ts',
      'build/*.config.js',
      'build/*.mjs',
      'daemon/*.mjs',
    ],
    extends: [tseslint.configs.disableTypeChecked],
    rules: { 'import-x/no-default-export': 'off' },
  },
);
