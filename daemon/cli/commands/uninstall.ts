// `syncer system-service uninstall`: withdraws the site's copies, then runs the package's own uninstaller. It withdraws from
// every kind of registry: some never expire a copy, and the others would send callers to stale ones until they do.

import type { Site } from '../../../proto/actions/action.ts';
import { retire } from '../../../proto/actions/retire.ts';
import { applyAt } from '../../../proto/actions/run.ts';
import { exitCodes, SyncerError } from '../../../proto/errors.ts';
import type { Host } from '../../../proto/service/host.ts';
import { expectSuccess } from '../../../proto/service/manager.ts';
import type { SystemService } from '../../../proto/service/service.ts';
import { unitFile } from '../../../proto/service/systemd.ts';
import { isAway } from '../../../proto/status/registry-away.ts';
import { isWorkstation } from '../../../proto/status/workstation.ts';
import { dataPath } from '../../store/data-dir/table.ts';
import { endProgress, siteFor } from '../actions/run-action.ts';
import type { OptionValues } from '../command.ts';
import { isConfirmed } from '../confirm.ts';
import { createSession, type Session } from '../session.ts';

/** The server file leaves its script here. Only root can write it, and no upgrade from afar replaces it. */
export const uninstaller = '/usr/lib/servicecenter-syncer/installer.sh';

/** `shared`: they stay, because other syncers of the site run. */
type Copies = 'withdraw' | 'keep' | 'shared' | 'none';

export async function runUninstall(
  session: Session,
  host: Host,
  service: SystemService,
  options: OptionValues,
): Promise<number> {
  const { t, json } = session;
  const purge = options.purge === true;
  const [program, ...args] = await removalCommand(host, purge);
  if (!host.isRoot) throw new SyncerError('service.needs-root');

  // Not the daemon that SYNCER_URL or SYNCER_DATA_DIR names.
  const address = { dataDir: service.dataDirectory, socket: undefined, json, wide: false };
  const local = createSession(session.io, session, address, session.version);
  try {
    const hasRun = host.exists(dataPath(service.dataDirectory, 'state.db'));
    const site = hasRun && options.keepCopies !== true ? await reach(local) : undefined;
    const copies = site === undefined ? (hasRun ? 'keep' : 'none') : await decideCopies(site);
    if (!json) {
      session.paragraph(t('cli.uninstall.plan', { purge }));
      if (copies !== 'none') session.paragraph(t('cli.uninstall.copies', { copies }));
    }
    const isDryRun = options.dryRun === true;
    if (isDryRun || (options.yes !== true && !(await isConfirmed(session, t('action.ask'))))) {
      if (json) session.printJson({ done: false, purge, copies });
      else session.paragraph(t(isDryRun ? 'cli.say.move-dry' : 'action.needs-yes'));
      return isDryRun ? exitCodes.ok : exitCodes.failure;
    }
    if (site !== undefined && copies === 'withdraw') await withdraw(site, session);
    local.close();

    // Stopping the service takes longer than a query may.
    expectSuccess([program, ...args].join(' '), await host.run(program, args, { mayPrompt: true }));
    if (json) session.printJson({ done: true, purge, copies });
    else session.paragraph(t('cli.uninstall.done', { purge }));
    if (!json && site !== undefined && copies === 'withdraw')
      session.paragraph(t('cli.uninstall.next', { site: site.name, purge }));
    return exitCodes.ok;
  } finally {
    local.close();
  }
}

async function removalCommand(host: Host, purge: boolean): Promise<readonly [string, ...string[]]> {
  const { code, stdout } = await host.run('dpkg-query', ['--search', unitFile]);
  if (code === 0)
    return ['/usr/bin/dpkg', purge ? '--purge' : '--remove', stdout.replace(/:.*/s, '')];
  if (!host.exists(uninstaller)) throw new SyncerError('service.no-uninstaller');
  return ['/bin/sh', uninstaller, '--uninstall', '--keep-copies', ...(purge ? ['--purge'] : [])];
}

async function reach(local: Session): Promise<Site> {
  try {
    return await siteFor(local, []);
  } catch (error) {
    const isStopped = error instanceof SyncerError && error.code === 'control.not-running';
    throw isStopped ? cannotWithdraw('stopped') : error;
  }
}

/** Throws `service.copies-stay` before anything has changed, if the copies should go and cannot. */
export async function decideCopies({ daemon }: Pick<Site, 'daemon'>): Promise<Copies> {
  const [state, { replicas }] = await Promise.all([daemon.state({}), daemon.cluster({})]);
  if (isWorkstation(state)) return 'none';
  const others = replicas.filter(({ self }) => !self);
  if (others.some(({ status }) => status === 'alive')) return 'shared';
  if (isAway(state.registry?.reason)) throw cannotWithdraw('registry');
  if (others.length === 0) return 'withdraw';
  // The other syncers may only be restarting or cut off, so it takes `syncer withdraw` to say that the site ends.
  if (state.figures?.withdrawn !== true) throw cannotWithdraw('replicas');
  const { copies } = await daemon.retire({ cluster: '', action: 'plan' });
  return copies === 0 ? 'none' : 'withdraw';
}

async function withdraw(site: Site, session: Session): Promise<void> {
  const action = retire('');
  const { report } = await applyAt(action, site, await action.plan(site), session.t).finally(() =>
    endProgress(session),
  );
  const text = report.lines.join(' ');
  if (report.isIncomplete === true)
    throw new SyncerError('service.withdrawal-unfinished', { reason: text });
  if (!session.json) session.paragraph(text);
}

function cannotWithdraw(cause: 'stopped' | 'registry' | 'replicas'): SyncerError {
  return new SyncerError('service.copies-stay', { cause });
}
