// Connects the updater to the feed, the daemon and the next start of the program.

import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { app, shell } from 'electron';
import * as z from 'zod';
import type { Supervisor } from '../daemon/supervisor.ts';
import { createFeedClient } from './feed-client.ts';
import { chooseFeed } from './feed.ts';
import type { Installation } from './installation.ts';
import { createUpdater, type Updater } from './updater.ts';

export interface UpdateOptions {
  readonly profile: string;
  readonly installation: Installation;
  /** The policy's `updateFeed`. */
  readonly policyFeed: string | undefined;
  readonly publisherFile: string;
  readonly supervisor: Supervisor;
}

/** What a run that installs an update leaves for the next one. */
const pendingSchema = z.object({ version: z.string(), daemonWasRunning: z.boolean() });
type Pending = z.output<typeof pendingSchema>;

/** How often to see whether a check is due. */
const tickMs = 600_000;

/** Also starts the daemon again if the previous run stopped it for an update. */
export function startUpdates(parts: UpdateOptions): Updater {
  const { profile, supervisor } = parts;
  const pendingFile = path.join(profile, 'pending-update.json');
  const pending = takePending(pendingFile);
  if (pending?.daemonWasRunning === true) supervisor.start();

  const updater = createUpdater({
    version: app.getVersion(),
    attempted: pending?.version,
    connect() {
      const feed = chooseFeed(parts.policyFeed, parts.publisherFile);
      if (typeof feed === 'string') return feed;
      return createFeedClient(feed, path.join(profile, 'update-feed.json'), parts.installation);
    },
    openUrl: (url) => shell.openExternal(url),
    async prepare(version) {
      const daemonWasRunning = supervisor.ownsDaemon;
      writeFileSync(pendingFile, JSON.stringify({ version, daemonWasRunning } satisfies Pending));
      if (daemonWasRunning) await supervisor.end();
      return () => {
        rmSync(pendingFile, { force: true });
        if (daemonWasRunning) supervisor.start();
      };
    },
  });
  const tick = (): void => void updater.checkIfDue(Date.now());
  tick();
  setInterval(tick, tickMs);
  return updater;
}

function takePending(file: string): Pending | undefined {
  try {
    const text = readFileSync(file, 'utf8');
    rmSync(file);
    return pendingSchema.parse(JSON.parse(text));
  } catch {
    // The previous run installed nothing.
    return undefined;
  }
}
