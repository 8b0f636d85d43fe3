// Describes the control API from its descriptors. The HTTP API answers with the same messages.

import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { root } from './source.ts';

/** The parts of a `FileDescriptorSet` that are used here, as JSON. */
interface Descriptors {
  readonly file: readonly {
    readonly messageType?: readonly Message[];
    readonly enumType?: readonly Enumeration[];
    readonly service?: readonly { readonly method: readonly Method[] }[];
  }[];
}
interface Message {
  readonly name: string;
  readonly field?: readonly Field[];
  readonly nestedType?: readonly Message[];
  readonly enumType?: readonly Enumeration[];
}
interface Enumeration {
  readonly name: string;
  readonly value: readonly Pick<Field, 'name' | 'number'>[];
}
interface Field {
  readonly name: string;
  readonly number: number;
  readonly label: string;
  readonly type: string;
  readonly typeName?: string;
}
interface Method {
  readonly name: string;
  readonly inputType: string;
  readonly outputType: string;
  readonly serverStreaming?: boolean;
}

const short = (name: string): string => name.replace('.syncer.control.v1.', '');

export function* protobufFacts(): Generator<string> {
  const buf = path.join(root, 'node_modules/@bufbuild/buf/bin/buf');
  const words = [
    'build',
    '--path',
    'syncer/control',
    '--exclude-source-info',
    '--output',
    '-#format=json',
  ];
  const printed = execFileSync(process.execPath, [buf, ...words], {
    cwd: path.join(root, 'proto'),
    encoding: 'utf8',
  });
  for (const { messageType, enumType, service = [] } of (JSON.parse(printed) as Descriptors).file) {
    yield* typeFacts('', messageType, enumType);
    for (const { name, inputType, outputType, serverStreaming } of service.flatMap(
      ({ method }) => method,
    )) {
      const rpc = `rpc ${name.replace(/^./, (first) => first.toLowerCase())}`;
      yield `${rpc} takes ${short(inputType)}`;
      yield `${rpc} ${serverStreaming === true ? 'streams' : 'returns'} ${short(outputType)}`;
    }
  }
}

function* typeFacts(
  outer: string,
  messages: readonly Message[] = [],
  enumerations: readonly Enumeration[] = [],
): Generator<string> {
  for (const { name, value } of enumerations) {
    for (const one of value) yield `message ${outer}${name}.${one.name} ${one.number}`;
  }
  for (const message of messages) {
    const prefix = `${outer}${message.name}.`;
    for (const { name, number, label, type, typeName } of message.field ?? []) {
      const typed =
        typeName === undefined ? type.slice('TYPE_'.length).toLowerCase() : short(typeName);
      yield `message ${prefix}${name} ${number}:${typed}${label === 'LABEL_REPEATED' ? '[]' : ''}`;
    }
    yield* typeFacts(prefix, message.nestedType, message.enumType);
  }
}
