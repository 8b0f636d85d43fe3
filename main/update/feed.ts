// Decides where updates come from: the administrator's policy, else the publisher's `app-update.yml`, else nowhere.

import { existsSync, readFileSync } from 'node:fs';
import { parse } from 'yaml';
import * as z from 'zod';
import { SyncerError } from '../../proto/errors.ts';

/** electron-updater's configuration. Other keys are kept: `publisherName` makes it check signatures on Windows. */
export type Feed = { readonly provider: 'generic'; readonly url: string } & Record<string, unknown>;

/**
 * Whether programs may be downloaded from this address. The checksum comes from the same server as the
 * file, so over plain HTTP anybody on the network path could replace both.
 */
export function isSecureUrl(text: string): boolean {
  const url = URL.parse(text);
  if (url?.protocol !== 'http:') return url?.protocol === 'https:';
  return /^(?:localhost|127(?:\.\d+){3}|\[::1\])$/.test(url.hostname);
}

/**
 * Returns the feed, or why there is none. `byPolicy` is the policy's `updateFeed`. Throws `update.feed` if
 * the publisher's file cannot be used.
 */
export function chooseFeed(
  byPolicy: string | undefined,
  publisherFile: string,
): Feed | 'policy' | 'no-feed' {
  if (byPolicy === 'off') return 'policy';
  const published = readPublisherFile(publisherFile);
  const url = byPolicy ?? published.url;
  if (url === undefined) return 'no-feed';
  if (!isSecureUrl(url)) throw new SyncerError('update.feed', { file: publisherFile, feed: url });
  return {
    updaterCacheDirName: 'servicecenter-syncer-updater',
    ...published,
    provider: 'generic',
    url,
  };
}

const publisherSchema = z.looseObject({ url: z.string().optional() });

function readPublisherFile(file: string): z.output<typeof publisherSchema> {
  if (!existsSync(file)) return {};
  try {
    return publisherSchema.parse(parse(readFileSync(file, 'utf8')));
  } catch (cause) {
    throw new SyncerError('update.feed', { file, feed: 'url' }, cause);
  }
}
