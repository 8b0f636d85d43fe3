// Describes the interface of the source, one fact per line. README.md lists the kinds of facts.

import type { CommandSpec } from '../../daemon/cli/command.ts';
import { loadCommands } from '../../daemon/cli/commands.ts';
import { optionsOf } from '../../daemon/cli/program.ts';
import { configKeys } from '../../daemon/config/keys.ts';
import { kinds } from '../../daemon/registry/catalog/kinds.ts';
import { defaultLevel, formerDefaults, levels } from '../../proto/compatibility.ts';
import { requests, routes } from '../../proto/control/requests.ts';
import { errorTable, exitCodes } from '../../proto/errors.ts';
import { conditionTable } from '../../proto/status/condition-table.ts';
import { listMetrics } from '../references/metrics.ts';
import { commandCodeFacts, type RunnableCommand } from './command-code.ts';
import { protobufFacts } from './protobuf.ts';
import { schemaFacts } from './schema.ts';
import { openSource, type Source } from './source.ts';
import { kitFacts, pathFacts, variableFacts, webhookFacts } from './source-facts.ts';
import { runWithAt } from '../../daemon/cli/fleet/at-sites.ts';

export async function describeCommands(
  source: Source,
  specs: readonly CommandSpec[],
): Promise<readonly string[]> {
  const commands = specs.flatMap((spec) => withSubcommands(spec, ''));
  const runnable = commands.flatMap(([name, spec]): RunnableCommand[] => {
    const flags = optionsOf(spec).map((option) => option.flags);
    const own = [spec.run, spec.actionOf].flatMap((run) => (run ? { name, run, flags } : []));
    // The released list has the plans of these commands under one name.
    const run =
      spec.options?.some(({ about }) => about === 'cli.option.yes-at-sites') === true ||
      name.startsWith('managers ')
        ? spec.actionOf
        : undefined;
    return run ? [...own, { name: '--dry-run', run, flags: [] }] : own;
  });
  runnable.push({ name: '--at all', run: runWithAt, flags: [] });
  return [
    ...commands.flatMap(([name, spec]) => [...commandFacts(`command ${name}`, spec)]),
    ...(await commandCodeFacts(source, runnable)),
  ];
}

export async function describeInterface(): Promise<readonly string[]> {
  const source = openSource();
  const facts = [
    ...(await describeCommands(source, await loadCommands())),
    ...configFacts(),
    ...driverFacts(),
    ...codeFacts(),
    ...metricFacts(),
    ...requestFacts(),
    ...protobufFacts(),
    ...pathFacts(source),
    ...variableFacts(source),
    ...webhookFacts(source),
    ...kitFacts(source),
  ];
  return [...new Set(facts)].sort();
}

function withSubcommands(spec: CommandSpec, before: string): (readonly [string, CommandSpec])[] {
  return [spec.name, spec.alias ?? []]
    .flat()
    .flatMap((name) => [
      [before + name, spec] as const,
      ...(spec.subcommands ?? []).flatMap((sub) => withSubcommands(sub, `${before}${name} `)),
    ]);
}

function* commandFacts(command: string, spec: CommandSpec): Generator<string> {
  yield command;
  if (spec.defaultSubcommand !== undefined) yield `${command} runs ${spec.defaultSubcommand}`;
  for (const [at, word] of (spec.arguments?.split(' ') ?? []).entries()) {
    yield `${command} takes argument ${at + 1}`;
    if (word.startsWith('<')) yield `${command} requires argument ${at + 1}`;
    if (word.includes('...')) yield `${command} takes more arguments`;
  }
  for (const choice of spec.argumentChoices ?? []) yield `${command} takes "${choice}"`;
  if (spec.run === undefined) return;
  for (const name of spec.exits ?? []) yield `${command} exits ${exitCodes[name]}`;
  for (const { flags, alias = [], choices = [] } of optionsOf(spec)) {
    const [names = '', value] = flags.split(/ (?=[<[])/);
    for (const name of names.split(', ').concat(alias)) {
      yield `${command} ${name}${value === undefined ? '' : ` ${value[0]}value${value.at(-1)}`}`;
      for (const choice of choices) yield `${command} ${name} takes "${choice}"`;
    }
  }
}

function* configFacts(): Generator<string> {
  for (const { path, schema, flag, variable, defaultValue } of configKeys) {
    yield* defaultFacts(`key ${path}`, path, defaultValue);
    if (flag !== undefined) yield `key ${path} flag --${flag}`;
    if (variable !== undefined) yield `key ${path} variable ${variable}`;
    yield* schemaFacts(`key ${path}`, schema);
  }
}

function* driverFacts(): Generator<string> {
  for (const [kind, { options }] of Object.entries(kinds)) {
    yield `driver ${kind}`;
    for (const [name, option] of Object.entries(options)) {
      const subject = `driver ${kind} ${name}`;
      yield `${subject} takes ${option.type}`;
      yield* defaultFacts(subject, `registry.options.${name}`, option.default);
      if (option.required === true) yield `driver ${kind} requires ${name}`;
      for (const word of option.words ?? []) yield `${subject} takes "${word}"`;
      if (option.minimum !== undefined)
        yield `${subject} requires a value at least ${option.minimum}`;
      if (option.maximum !== undefined)
        yield `${subject} requires a value at most ${option.maximum}`;
    }
  }
}

/** The default at each compatibility level. The line without a level is for a site that names none. */
function* defaultFacts(subject: string, key: string, newest: unknown): Generator<string> {
  for (const level of levels) {
    const former = formerDefaults(level);
    const value = former.has(key) ? former.get(key) : newest;
    const at = level === defaultLevel ? '' : ` at ${level}`;
    yield `${subject}${at} default ${value === undefined ? 'none' : JSON.stringify(value)}`;
  }
}

function* codeFacts(): Generator<string> {
  for (const code of Object.keys(conditionTable)) yield `condition ${code}`;
  for (const [name, code] of Object.entries(exitCodes)) yield `exit ${name} ${code}`;
  for (const [code, { exit, grpc }] of Object.entries(errorTable)) {
    yield `error ${code} exits ${exitCodes[exit]}`;
    yield `error ${code} status ${grpc}`;
  }
}

function* metricFacts(): Generator<string> {
  for (const { name, type, labelNames } of listMetrics()) {
    // One line has all labels, because a further one splits the series that queries expect.
    yield `metric ${name} ${type} {${labelNames.toSorted().join()}}`;
  }
}

function* requestFacts(): Generator<string> {
  for (const [method, { role }] of Object.entries(requests)) yield `rpc ${method} role ${role}`;
  for (const { name, method, route } of routes) {
    yield `http /api/${name} calls ${method}`;
    yield* schemaFacts(`http /api/${name} body`, route.schema);
  }
}
