// The workflows also run the tests on Windows, where a test that needs Unix fails, or is skipped for a missing program,
// which fails the run too. This rule sees what a test file does itself, and not what its helpers do.

import type { Rule } from 'eslint';

const startsProgram = '[callee.name=/^(spawn|exec|execFile)(Sync)?$/]';
const startsPromisified = '[callee.arguments.0.name=/^exec(File)?$/]';
const needsUnix = [
  `CallExpression:matches(${startsProgram}, ${startsPromisified}, [callee.name="missingCommand"]) > Literal.arguments:first-child[value!="git"]`,
  // Whoever starts the script later, Windows cannot.
  String.raw`:matches(Literal[value=/^#!\x2f/], TemplateElement[value.raw=/^#!\x2f/])`,
  'Literal[value=/^SIG(STOP|CONT|HUP|USR[12])$/]',
  String.raw`:matches(Literal[value=/^\x2fproc\x2f/], TemplateElement[value.raw=/^\x2fproc\x2f/])`,
];

/** A tag of test-tags.ts, a skip, a check of the system, or network namespaces, which skip by themselves. */
const isGuarded =
  /\btags: \[?'(posix|linux|etcd|openssl|faketime)'|\bskip\(|\bprocess\.platform\b|\b(createMachines|hostsUnavailable)\(/;

export const unixInTests: Rule.RuleModule = {
  create: (context) => ({
    'CallExpression[callee.callee.property.name=/^(skip|run)If$/] > Literal.arguments:first-child'(
      node: Rule.Node,
    ) {
      const message =
        'A skip without a reason fails the run. Use a tag, or end the title with skipNote().';
      context.report({ node, message });
    },
    [`CallExpression${startsProgram} > Literal.arguments:first-child[value="openssl"]`](
      node: Rule.Node,
    ) {
      const message =
        'The flags of OpenSSL 1.1, 3 and LibreSSL differ. Use test/support/certificates.ts.';
      context.report({ node, message });
    },
    [needsUnix.join(', ')](node: Rule.Node) {
      const { sourceCode } = context;
      if (sourceCode.text.includes('// @module-tag ')) return;
      const calls = sourceCode
        .getAncestors(node)
        .flatMap((one) => (one.type === 'CallExpression' ? sourceCode.getText(one) : []));
      const groups = calls.filter((text) => /^describe\b/.test(text));
      // Code outside a test may serve any test of the file.
      const test = calls.find((text) => /^it\b/.test(text)) ?? sourceCode.text;
      const heads = groups.map((text) => text.slice(0, text.indexOf('=>')));
      if ([test, ...heads].some((text) => isGuarded.test(text))) return;
      context.report({ node, message: "Windows lacks this. Use Node, or add { tags: 'posix' }." });
    },
  }),
};
