// The reference of the HTTP API, from the table of requests and control.proto.

import { readFileSync } from 'node:fs';
import * as z from 'zod';
import { requests, routes } from '../../proto/control/requests.ts';
import type { Locale } from '../../proto/text/translate.ts';
import { routeTexts, type RouteName } from './http-api-texts.ts';
import { code, table } from './markdown.ts';

const words = {
  en: { head: ['method', 'role', 'purpose', 'body', 'response'], stream: 'stream of ' },
  'zh-CN': { head: ['方法', '角色', '用途', '请求体', '响应'], stream: '流：' },
} as const;

const protoFile = new URL('../../proto/syncer/control/v1/control.proto', import.meta.url);

export function httpApiReference(locale: Locale): string {
  const { head, stream } = words[locale];
  const proto = readFileSync(protoFile, 'utf8');
  const rows = routes.map(({ name, method, route, isStream }) => [
    code(name),
    requests[method].role,
    routeTexts[name as RouteName][locale],
    code(typeOf(z.toJSONSchema(route.schema))),
    // The page describes the few responses that are not a message of the .proto.
    route.toResponse === undefined
      ? (isStream ? stream : '') + code(responseOf(method, proto))
      : '†',
  ]);
  return table(head, rows);
}

function responseOf(method: string, proto: string): string {
  const rpc = new RegExp(`rpc ${method}\\(\\w+\\) returns \\((?:stream )?(\\w+)\\)`, 'i');
  const message = rpc.exec(proto)?.[1];
  if (message === undefined) throw new Error(`control.proto has no RPC ${method}`);
  return message;
}

/** Writes a JSON schema in TypeScript's notation, with the range of bounded integers. */
function typeOf(schema: z.core.JSONSchema._JSONSchema): string {
  if (typeof schema === 'boolean') return 'unknown';
  if (schema.anyOf !== undefined) return schema.anyOf.map(typeOf).join(' | ');
  const values = schema.const === undefined ? schema.enum : [schema.const];
  if (values !== undefined) return values.map((value) => JSON.stringify(value)).join(' | ');
  if (schema.type === 'array') return `${[schema.items ?? true].flat().map(typeOf).join()}[]`;
  if (schema.type === 'integer' && schema.maximum !== Number.MAX_SAFE_INTEGER) {
    return `${schema.minimum}..${schema.maximum}`;
  }
  if (schema.type !== 'object') return String(schema.type);
  const fields = Object.entries(schema.properties ?? {}).map(
    ([name, field]) => `${name}${schema.required?.includes(name) ? '' : '?'}: ${typeOf(field)}`,
  );
  return fields.length === 0 ? '{}' : `{ ${fields.join(', ')} }`;
}
