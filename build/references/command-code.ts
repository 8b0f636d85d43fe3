// Follows the code of each command, to find what it prints with `--json`.

import type { Debugger } from 'node:inspector';
import { Session } from 'node:inspector/promises';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { jsonFacts, nodesIn, root, type Source } from './source.ts';

export interface RunnableCommand {
  readonly name: string;
  readonly run: object;
}

export async function commandCodeFacts(
  source: Source,
  commands: readonly RunnableCommand[],
): Promise<readonly string[]> {
  const { checker } = source;
  // That file only prints what `planJson` and `resultJson` return.
  const files = source
    .files('daemon/cli/')
    .filter(({ fileName }) => !fileName.endsWith('/run-action.ts'));
  const unreached = new Set(files.flatMap(nodesIn).filter(isPrintJson));
  const places = await placesOf(commands.map(({ run }) => run));
  const facts = commands.flatMap(({ name }, at) => {
    const run = functionAt(source, places[at]);
    return [...reachedFrom(run, checker, new Set(files))].flatMap((node) => {
      if (isJsonOfAction(node)) {
        const signatures = checker.getTypeAtLocation(node).getCallSignatures();
        return signatures.flatMap((one) => [
          ...jsonFacts(checker, `json ${name} `, one.getReturnType()),
        ]);
      }
      if (!isPrintJson(node)) return [];
      unreached.delete(node);
      return [
        ...jsonFacts(
          checker,
          `json ${name} `,
          checker.getTypeAtLocation(node.arguments[0] ?? node),
        ),
      ];
    });
  });
  for (const call of unreached) {
    throw new Error(
      `No command leads to ${call.getText()} in ${call.getSourceFile().fileName}. Call its function by name`,
    );
  }
  return facts;
}

function isPrintJson(node: ts.Node): node is ts.CallExpression {
  return ts.isCallExpression(node) && /(?:^|\.)printJson$/.test(node.expression.getText());
}

function isJsonOfAction(node: ts.Node): boolean {
  const isMember = ts.isPropertyAssignment(node) || ts.isMethodDeclaration(node);
  return isMember && /^(?:plan|result)Json$/.test(node.name.getText());
}

/** Returns all nodes of a function, and of the functions in `files` that it calls, directly or not. */
function reachedFrom(
  start: ts.Node,
  checker: ts.TypeChecker,
  files: ReadonlySet<ts.SourceFile>,
): ReadonlySet<ts.Node> {
  const reached = new Set(nodesIn(start));
  // A set also iterates over what is added meanwhile.
  for (const node of reached) {
    if (!ts.isCallExpression(node)) continue;
    const callee = node.expression;
    const isImported =
      ts.isPropertyAccessExpression(callee) && callee.getText().startsWith('(await ');
    if (!ts.isIdentifier(callee) && !isImported) continue;
    for (const { declaration } of checker.getTypeAtLocation(callee).getCallSignatures()) {
      if (
        declaration === undefined ||
        reached.has(declaration) ||
        !files.has(declaration.getSourceFile())
      )
        continue;
      for (const inner of nodesIn(declaration)) reached.add(inner);
    }
  }
  return reached;
}

interface Place {
  readonly file: string;
  readonly line: number;
}

/** Asks the engine where functions were written. Many commands come from factories, so their names do not tell. */
async function placesOf(functions: readonly object[]): Promise<readonly Place[]> {
  const session = new Session();
  const urls = new Map<string, string>();
  session.connect();
  session.on('Debugger.scriptParsed', ({ params }) => urls.set(params.scriptId, params.url));
  await session.post('Debugger.enable');
  const places: Place[] = [];
  for (const wanted of functions) {
    Object.assign(globalThis, { wanted });
    const { result } = await session.post('Runtime.evaluate', { expression: 'wanted' });
    const { internalProperties } = await session.post('Runtime.getProperties', {
      objectId: result.objectId ?? '',
      ownProperties: true,
    });
    const location = internalProperties?.find(({ name }) => name === '[[FunctionLocation]]');
    if (location?.value === undefined) throw new Error('the engine names no place for a command');
    const { scriptId, lineNumber } = location.value.value as Debugger.Location;
    places.push({
      file: path.relative(root, fileURLToPath(urls.get(scriptId) ?? '')),
      line: lineNumber,
    });
  }
  session.disconnect();
  return places;
}

function functionAt(source: Source, place: Place | undefined): ts.Node {
  const found = source
    .files(place?.file ?? '')
    .flatMap(nodesIn)
    .find(
      (node) =>
        ts.isFunctionLike(node) &&
        node.getSourceFile().getLineAndCharacterOfPosition(node.getStart()).line === place?.line,
    );
  if (found === undefined) throw new Error(`No function starts at ${JSON.stringify(place)}`);
  return found;
}
