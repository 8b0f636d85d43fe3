// Settings that an administrator fixes for everybody on this machine, in a file that only administrators can write.

import { closeSync, fstatSync, openSync, readFileSync, type Stats } from 'node:fs';
import path from 'node:path';
import { parseLimitedValue } from '../../proto/text/yaml-limits.ts';
import * as z from 'zod';
import { errorCode, errorMessage } from '../../proto/error-message.ts';
import { decodeText } from '../../proto/text/decode-text.ts';
import { SyncerError } from '../../proto/errors.ts';
import { settingsSchema, type Settings } from '../../proto/ipc/settings.ts';
import { isAdministratorsOnly } from '../../proto/service/windows-acl.ts';
import { isSecureUrl } from '../update/feed.ts';

export interface Policy {
  readonly file: string;
  readonly values: Partial<Settings>;
  /** An address, or `off`. If undefined, the publisher decides. */
  readonly updateFeed: string | undefined;
  /** Why the file, or a part of it, is not applied. */
  readonly problems: readonly SyncerError[];
}

/** Returns where the administrator's file lies. */
export function policyFile(
  platform: NodeJS.Platform,
  environment: Readonly<Record<string, string | undefined>>,
): string {
  switch (platform) {
    case 'win32':
      return path.win32.join(
        environment.ProgramData ?? 'C:\\ProgramData',
        'syncer',
        'desktop.yaml',
      );
    case 'darwin':
      return '/Library/Application Support/syncer/desktop.yaml';
    default:
      return '/etc/syncer/desktop.yaml';
  }
}

const feedSchema = z.union([
  z.literal(['off', false]).transform(() => 'off'),
  z.string().refine(isSecureUrl),
]);

/**
 * Reads the file. One invalid value costs only that value. Updates are off whenever we cannot tell what the
 * administrator wants for them.
 */
export async function readPolicy(file: string, isTrusted = isAdministratorFile): Promise<Policy> {
  let entries: Record<string, unknown>;
  let facts: Stats | undefined;
  try {
    ({ entries, facts } = readEntries(file));
  } catch (cause) {
    const [reason = ''] = errorMessage(cause).split(/:?\n/);
    const problem = new SyncerError('settings.policy-unreadable', { file, reason }, cause);
    return { file, values: {}, updateFeed: 'off', problems: [problem] };
  }

  const values: Partial<Settings> = {};
  const problems: SyncerError[] = [];
  const invalid: string[] = [];
  let updateFeed: string | undefined;
  for (const [key, value] of Object.entries(entries)) {
    // An exported settings file is a valid policy.
    if (key === 'version') continue;
    const parsed =
      key === 'updateFeed'
        ? feedSchema.safeParse(value)
        : settingsSchema.safeParse({ [key]: value });
    if (!parsed.success) invalid.push(`${key}: ${JSON.stringify(value)}`);
    if (typeof parsed.data === 'object')
      Object.assign(values, { [key]: parsed.data[key as keyof Settings] });
    else if (key === 'updateFeed') updateFeed = parsed.data ?? 'off';
  }
  if (invalid.length > 0) {
    problems.push(
      new SyncerError('settings.policy-invalid', { file, entries: invalid.join(', ') }),
    );
  }
  // Whoever names the feed can run programs as every user of this machine.
  if (updateFeed !== undefined && updateFeed !== 'off' && !(await isTrusted(file, facts))) {
    problems.push(new SyncerError('settings.policy-owner', { file }));
    updateFeed = 'off';
  }
  return { file, values, updateFeed, problems };
}

/** The folder proves nothing: on Windows any user may create it first, and on Linux it belongs to the service. */
async function isAdministratorFile(file: string, facts: Stats | undefined): Promise<boolean> {
  if (process.platform === 'win32') return (await isAdministratorsOnly(file)) === true;
  return facts?.uid === 0 && (facts.mode & 0o002) === 0;
}

/** `facts` are those of the file that was read, because the owner of the folder can swap it at any time. */
function readEntries(file: string): { entries: Record<string, unknown>; facts?: Stats } {
  let facts: Stats;
  let handle: number | undefined;
  let bytes: Buffer;
  try {
    handle = openSync(file, 'r');
    facts = fstatSync(handle);
    bytes = readFileSync(handle);
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return { entries: {} };
    throw error;
  } finally {
    if (handle !== undefined) closeSync(handle);
  }
  const content: unknown = parseLimitedValue(decodeText(bytes, file), { logLevel: 'error' }) ?? {};
  const entries = z.record(z.string(), z.unknown()).safeParse(content);
  if (!entries.success) throw new Error('expected lines of the form "key: value"');
  return { entries: entries.data, facts };
}
