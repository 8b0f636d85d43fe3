// Gives access to the types of the source, for the reference of `--json`.

import path from 'node:path';
import ts from 'typescript';

export const root = path.join(import.meta.dirname, '..', '..');

export interface Source {
  readonly checker: ts.TypeChecker;
  /** Returns the files whose path in the repository starts with this. Throws if there is none. */
  files(start: string): readonly ts.SourceFile[];
}

export function openSource(): Source {
  const { config } = ts.readConfigFile(path.join(root, 'tsconfig.json'), (file) =>
    ts.sys.readFile(file),
  ) as { config: object };
  const { options } = ts.parseJsonConfigFileContent(
    { ...config, include: [], files: [] },
    ts.sys,
    root,
  );
  const host = ts.createCompilerHost(options);
  host.jsDocParsingMode = ts.JSDocParsingMode.ParseNone;
  // A function that makes JSON may declare that it returns `unknown`. Without that, its real type is inferred.
  host.readFile = (file) => {
    const text = ts.sys.readFile(file);
    return file.endsWith('.d.ts') ? text : text?.replaceAll(/\): (?:unknown|object) \{$/gm, ') {');
  };
  const program = ts.createProgram([path.join(root, 'daemon/index.ts')], options, host);
  return {
    checker: program.getTypeChecker(),
    files(start) {
      const wanted = path.join(root, start).replaceAll(path.sep, '/');
      const found = program.getSourceFiles().filter(({ fileName }) => fileName.startsWith(wanted));
      if (found.length === 0)
        throw new Error(`${start} has moved. Tell build/references its new place`);
      return found;
    },
  };
}

/** Returns a node and everything in it. */
export function nodesIn(start: ts.Node): readonly ts.Node[] {
  const nodes: ts.Node[] = [];
  const visit = (node: ts.Node): void => {
    nodes.push(node);
    node.forEachChild(visit);
  };
  visit(start);
  return nodes;
}

/** The keys of messages may change, and the codes of errors and conditions have their own pages. */
const catalogues = /\.(?:key|code)$/;

/** Describes a value of this type as JSON: the path and type of each leaf, and the texts that it is limited to. */
export function* jsonFacts(
  checker: ts.TypeChecker,
  at: string,
  type: ts.Type,
  outer: readonly ts.Type[] = [],
): Generator<string> {
  const is = (flags: ts.TypeFlags): boolean => (type.flags & flags) !== 0;
  const within = (where: string, inner: ts.Type) =>
    jsonFacts(checker, where, inner, [...outer, type]);
  if (outer.includes(type) || is(ts.TypeFlags.Undefined | ts.TypeFlags.Never)) return;
  if (type.isUnion()) {
    for (const one of type.types) yield* within(at, one);
  } else if (is(ts.TypeFlags.StringLike) || isText(type)) {
    yield `${at} string`;
    if (type.isStringLiteral() && !catalogues.test(at)) yield `${at} can be "${type.value}"`;
  } else if (is(ts.TypeFlags.NumberLike)) yield `${at} number`;
  else if (is(ts.TypeFlags.BooleanLike)) yield `${at} boolean`;
  else if (!is(ts.TypeFlags.Object | ts.TypeFlags.Intersection))
    yield `${at} ${checker.typeToString(type)}`;
  else if (checker.isArrayLikeType(type))
    yield* within(`${at}[]`, type.getNumberIndexType() ?? checker.getUnknownType());
  else {
    const values = type.getStringIndexType();
    if (values !== undefined) yield* within(`${at}.*`, values);
    for (const property of type.getProperties()) {
      const inner = checker.getTypeOfSymbol(property);
      if (inner.getCallSignatures().length === 0) yield* within(`${at}.${property.name}`, inner);
    }
  }
}

/** `printJson` translates these. */
function isText(type: ts.Type): boolean {
  return type.getProperty('key') !== undefined && type.getProperty('arguments') !== undefined;
}
