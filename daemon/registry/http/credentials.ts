// Finds the credentials in a request, in each form in which a server may repeat them.

import { isSecretName } from '../../../proto/text/redact.ts';

/**
 * Shorter passwords also occur in the words of an error that a driver has to recognise. plugin/hidden-login.ts hides them
 * after that.
 */
const minPasswordLength = 8;

interface Request {
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | Buffer | undefined;
}

export function credentialsOf({ headers, body }: Request): readonly string[] {
  const values = Object.entries(headers).flatMap(([name, value]) =>
    isSecretName(name) ? [value] : [],
  );
  const tokens = values.map((value) => value.replace(/^(?:Basic|Bearer) /, ''));
  const passwords = [...values.map(basicPassword), ...loginPasswords(body)];
  return [...tokens, ...passwords].filter(({ length }) => length >= minPasswordLength);
}

function basicPassword(value: string): string {
  if (!value.startsWith('Basic ')) return '';
  return Buffer.from(value.slice('Basic '.length), 'base64')
    .toString()
    .replace(/^[^:]*:/, '');
}

/** A login is a form or JSON. */
function loginPasswords(body: Request['body']): readonly string[] {
  if (typeof body !== 'string' || !body.includes('password')) return [];
  const inJson = /"password":"((?:[^"\\]|\\.)*)"/.exec(body)?.[1];
  return [inJson ?? new URLSearchParams(body).get('password') ?? ''];
}
