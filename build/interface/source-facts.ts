// The facts that are read from the code: paths of the web servers, variables, webhooks and the driver kit.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import ts from 'typescript';
import { jsonFacts, nodesIn, root, type Source } from './source.ts';

/** The paths that a server compares requests with. Those of the HTTP API are in the table of requests. */
export function* pathFacts(source: Source): Generator<string> {
  const servers = ['daemon/api/web/', 'daemon/monitor/observability/'];
  for (const node of servers.flatMap((folder) => source.files(folder)).flatMap(nodesIn)) {
    if (!ts.isStringLiteral(node) || !/^\/[a-z/-]+$/.test(node.text)) continue;
    if (ts.isCaseClause(node.parent) || ts.isBinaryExpression(node.parent))
      yield `http ${node.text}`;
  }
}

/** Only our own processes set these for each other. */
const internalVariables = ['SYNCER_PARENT', 'SYNCER_ETCD_PID_FILE'];

/** The variables that the code names. Those of the configuration are derived from their keys. */
export function* variableFacts(source: Source): Generator<string> {
  const launcher = readFileSync(path.join(root, 'daemon/launch.mjs'), 'utf8');
  const files = [
    ...source.files('daemon/'),
    ...source.files('proto/'),
    ts.createSourceFile('launch.mjs', launcher, ts.ScriptTarget.Latest),
  ];
  // That file only lists the variables that are no typos.
  const reading = files.filter(
    ({ text, fileName }) => text.includes('SYNCER_') && !fileName.endsWith('config/layers.ts'),
  );
  for (const node of reading.flatMap(nodesIn)) {
    const name = ts.isIdentifier(node) || ts.isStringLiteral(node) ? node.text : '';
    if (/^SYNCER_[A-Z_]+$/.test(name) && !internalVariables.includes(name))
      yield `variable ${name}`;
  }
}

/** The formats that programs read. The others are texts for people. */
const webhookMakers = { json: 'formatAsJson', alertmanager: 'formatAsAlerts' };

export function* webhookFacts(source: Source): Generator<string> {
  const { checker } = source;
  const functions = source
    .files('daemon/monitor/notify/')
    .flatMap(({ statements }) => statements.filter(ts.isFunctionDeclaration));
  for (const [format, name] of Object.entries(webhookMakers)) {
    const maker = functions.find((one) => one.name?.text === name);
    const signature = maker && checker.getSignatureFromDeclaration(maker);
    if (signature === undefined) throw new Error(`${name} has a new name. Tell build/interface`);
    yield* jsonFacts(checker, `webhook ${format} `, signature.getReturnType());
  }
}

/** Each export, the arguments that a function needs, and the members or alternatives of a type. */
export function* kitFacts(source: Source): Generator<string> {
  const { checker } = source;
  for (const entry of ['index', 'testing']) {
    const [file] = source.files(`daemon/driver-kit/${entry}.ts`);
    const kit = file && checker.getSymbolAtLocation(file);
    for (const exported of kit === undefined ? [] : checker.getExportsOfModule(kit)) {
      const subject = `kit ${entry} ${exported.name}`;
      const symbol =
        exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
      if (symbol.flags & ts.SymbolFlags.Value) {
        yield `${subject} value`;
        const [signature] = checker.getTypeOfSymbol(symbol).getCallSignatures();
        for (const [at, parameter] of (signature?.declaration?.parameters ?? []).entries()) {
          yield `${subject} takes argument ${at + 1}`;
          if (ts.isParameter(parameter) && !checker.isOptionalParameter(parameter))
            yield `${subject} requires argument ${at + 1}`;
        }
      }
      if (symbol.flags & ts.SymbolFlags.Type) {
        yield `${subject} type`;
        yield* memberFacts(subject, checker.getDeclaredTypeOfSymbol(symbol));
      }
    }
  }
}

function* memberFacts(subject: string, declared: ts.Type): Generator<string> {
  for (const type of declared.isUnion() ? declared.types : [declared]) {
    if (type.isStringLiteral()) yield `${subject} can be "${type.value}"`;
    for (const { name, declarations = [] } of type.getProperties()) {
      // Not the members of JavaScript's own types.
      const isOurs = declarations.some((one) => !one.getSourceFile().isDeclarationFile);
      if (isOurs && !name.startsWith('#')) yield `${subject}.${name}`;
    }
  }
}
