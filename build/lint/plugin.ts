// Our own lint rules, for oxlint and ESLint alike.

import path from 'node:path';
import type { ESLint, Rule } from 'eslint';
import { zoneViolation } from './import-zones.ts';
import { unixInTests } from './unix-in-tests.ts';

const root = path.join(import.meta.dirname, '..', '..');

const belowRoot = (file: string): string => path.relative(root, file).replaceAll(path.sep, '/');

const importZones: Rule.RuleModule = {
  create: (context) => ({
    'ImportDeclaration > .source, ImportExpression > .source, ExportNamedDeclaration > .source, ExportAllDeclaration > .source'(
      source: Rule.Node & { value: unknown },
    ) {
      if (typeof source.value !== 'string' || !source.value.startsWith('.')) return;
      const imported = path.resolve(context.filename, '..', source.value);
      const message = zoneViolation(belowRoot(context.filename), belowRoot(imported));
      if (message !== undefined) context.report({ node: source, message });
    },
  }),
};

/** Returns a rule that reports every node that `selector` matches. */
function forbid(selector: string, message: string): Rule.RuleModule {
  return {
    create: (context) => ({ [selector]: (node: Rule.Node) => context.report({ node, message }) }),
  };
}

/** What shows that an expression is a file URL. `:has()` would be shorter, but is evaluated for every node. */
const fileUrls = [
  'arguments.0.object.type="MetaProperty"',
  'arguments.1.object.type="MetaProperty"',
  'arguments.0.callee.object.type="MetaProperty"',
  'callee.name="pathToFileURL"',
];

const joinsPath =
  ':matches([callee.name=/^(join|resolve)$/], [callee.property.name=/^(join|resolve)$/])';
const ofDataDir = ':matches([arguments.0.name=/^dataDir/], [arguments.0.property.name=/^dataDir/])';

export default {
  meta: { name: 'syncer' },
  rules: {
    'declared-data-files': forbid(
      `CallExpression[arguments.length>1]${joinsPath}${ofDataDir}`,
      'Declare this file in daemon/store/data-dir/table.ts, and use dataPath.',
    ),
    'import-zones': importZones,
    'no-file-url-pathname': forbid(
      fileUrls
        .flatMap((test) => [
          `MemberExpression[property.name="pathname"][object.${test}]`,
          `VariableDeclarator[id.properties.0.key.name="pathname"][init.${test}]`,
        ])
        .join(', '),
      'The pathname of a file URL is percent-encoded, and starts with "/C:" on Windows. Use fileURLToPath.',
    ),
    'no-literal-spread': forbid(
      'ObjectExpression > SpreadElement > ObjectExpression',
      'Write the properties out: this spread only copies an object.',
    ),
    'no-module-hooks': forbid(
      'Program > ExpressionStatement > CallExpression[callee.name=/^(before|after)(Each|All)$/]',
      'Test files share modules, so only the first one would get this hook. Use onTestFinished.',
    ),
    'unix-in-tests': unixInTests,
    'zod-namespace-import': forbid(
      'ImportDeclaration[source.value="zod"][importKind="value"] > ImportSpecifier[imported.name="z"]',
      'This bundles all of zod, with every language. Use `import * as z`.',
    ),
  },
} satisfies ESLint.Plugin;
