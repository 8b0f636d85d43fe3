// Connects the parts of management, for both sides: any member of a closed pool can be managed, and can be a manager.

import { buffer } from 'node:stream/consumers';
import { asSyncerError } from '../../../../proto/errors.ts';
import type { MemberChannels } from '../../../mesh/member-channels.ts';
import type { AuditLog, StateStore } from '../../../store/ports.ts';
import { every } from '../../../support/clock.ts';
import { expiringMap } from '../../../support/expiring-map.ts';
import type { Auth } from '../../auth/auth.ts';
import { Forwarder } from './forwarder.ts';
import { ManagedSites } from './managed-sites.ts';
import { Managers } from './managers.ts';
import { RemoteActivity } from './remote-activity.ts';
import { serveReports } from './report-server.ts';
import { Reporter, type ReporterOptions } from './reporter.ts';
import { UnheardSites } from './unheard-sites.ts';

export interface Fleet {
  readonly channels: MemberChannels;
  readonly managers: Managers;
  readonly sites: ManagedSites;
  readonly unheard: Pick<UnheardSites, 'list'>;
  readonly forwarder: Forwarder;
  /** Begins to send and receive reports. Returns the function that stops everything. */
  start(report: ReporterOptions['report']): () => void;
}

interface FleetOptions extends Pick<
  ReporterOptions,
  'node' | 'settings' | 'clock' | 'random' | 'logger'
> {
  readonly site: string;
  readonly version: string;
  readonly channels: MemberChannels;
  readonly auth: Auth;
  readonly store: StateStore;
  readonly audit: AuditLog;
}

const reviewMs = 2_000;
/** A site that runs and does not report is asked this often whether it has revoked its grant. */
const questions = { ttlMs: 300_000, max: 10_000 };
/** An unheard site may not know the heir yet. */
const firstQuestions = { ...questions, ttlMs: 10_000 };

export async function createFleet(options: FleetOptions): Promise<Fleet> {
  const { channels, auth, store, clock } = options;
  const managers = new Managers(options.site, auth.tokens, channels, clock);
  const saved = await store.loadState();
  const unheard = new UnheardSites(options.site, channels, store, saved);
  const sites = new ManagedSites(store, saved, clock, (site, invitations) => {
    const { roster } = channels;
    return roster.rootIds.flatMap((root) =>
      roster.siteOf(root) === site ? roster.untrustedBy(root, invitations) : [],
    );
  });
  const activity = new RemoteActivity(options.audit, clock);
  const forwarder = new Forwarder({ ...options, sites, activity });
  const closing = new AbortController();
  const asked = expiringMap<string, true>(clock, questions);
  const askedFirst = expiringMap<string, true>(clock, firstQuestions);
  const asking = new Set<string>();

  /** Shows whether requests reach a site. The forwarder forgets a site that refuses and no longer reports. */
  const ask = async (site: string): Promise<void> => {
    asking.add(site);
    const request = { site, node: '', request: Buffer.alloc(0), timeoutMs: 0 };
    const person = { name: '', via: 'local', role: 'viewer' };
    try {
      await buffer(forwarder.send('whoAmI', request, person, closing.signal));
    } catch (error) {
      const { code, parameters, message } = asSyncerError(error);
      if (code === 'manage.refused' && unheard.list().includes(site)) unheard.heard(site);
      sites.noteRequest(site, String(parameters.detail ?? message.replace(/\.$/, '')));
    } finally {
      asking.delete(site);
    }
  };

  const review = (): void => {
    sites.endSilent();
    const managed = sites.list();
    const missing = unheard.list();
    const isComplete = missing.length === 0 && managed.every(({ connected }) => connected);
    const syncers = isComplete ? [] : channels.syncers();
    const running = new Set(syncers.flatMap(({ site, isAlive }) => (isAlive ? site : [])));
    for (const name of missing) {
      if (managed.some((one) => one.name === name)) unheard.heard(name);
      else if (running.has(name) && !askedFirst.has(name)) {
        askedFirst.set(name, true);
        void ask(name);
      }
    }
    for (const { name, connected } of managed) {
      const isReplaced = !connected && channels.presentName(name) !== name;
      if (isReplaced || !channels.roster.has(name)) sites.forget(name);
      else if (connected || !running.has(name)) {
        asked.delete(name);
        if (connected && sites.needsRequest(name) && !asking.has(name)) void ask(name);
      } else if (!asked.has(name)) {
        asked.set(name, true);
        void ask(name);
      }
    }
  };

  return {
    channels,
    managers,
    sites,
    unheard,
    forwarder,
    start(report) {
      const reporter = new Reporter({ ...options, managers, report });
      const update = (): void => {
        auth.revoker.check();
        reporter.update();
      };
      const listeners = [channels.onChange(update), auth.tokens.onChange(update)];
      const timer = every(clock, reviewMs, review);
      serveReports(channels, sites, forwarder, clock, closing.signal);
      update();
      return () => {
        closing.abort();
        for (const stop of listeners) stop();
        timer.cancel();
        reporter.stop();
        sites.endAll();
        forwarder.close();
        activity.close();
      };
    },
  };
}
