// Starts a move: records it for two sites that exist, or sets up the daemon of the new site first.

import { copyFileSync, existsSync } from 'node:fs';
import { hostname } from 'node:os';
import { SyncerError, wrongArgument } from '../../proto/errors.ts';
import type {
  StartMoveRequest,
  StartMoveResponse,
} from '../../proto/gen/syncer/control/v1/move.ts';
import { renderText } from '../../proto/status/health.ts';
import { replaceFile } from '../../proto/system/replace-file.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { editsOf, refuse } from '../api/control/config-view.ts';
import { holdDataDir } from '../config/data-dir.ts';
import { configErrorOf, errorOf, noFile } from '../config/live/errors.ts';
import { editedText } from '../config/live/edit.ts';
import { ConfigFile } from '../config/live/file.ts';
import { remoteProblems, reservedProblem } from '../config/live/remote-change.ts';
import type { Config } from '../config/schema.ts';
import { withRulesInForce } from '../ha/guide/site-settings.ts';
import { joinPool } from '../mesh/trust/join.ts';
import { isManager, type Person } from '../model/person.ts';
import { because } from '../model/reason.ts';
import { registryIdentity } from '../model/registry-identity.ts';
import { compareSamples } from '../model/registry-sample.ts';
import { dataPath } from '../store/data-dir/table.ts';
import { hostPort, isLoopback } from '../support/address.ts';
import { isOwnAddress } from '../support/host-addresses.ts';
import { goBack } from './cancel.ts';
import {
  identifyRegistry,
  isSameRegistry,
  readRegistry,
} from '../monitor/diagnostics/identify-registry.ts';
import { step } from './plan.ts';
import {
  secondDirectory,
  secondSettingsFile,
  updateMoveRecord,
  type RunningMove,
} from './record.ts';
import type { MoveRun } from './run.ts';
import { secondEdits, secondInput, secondSettings, sharedSettingsOf } from './second-settings.ts';
import { removeSecondDirectory } from './switch-site.ts';

type Started = Omit<StartMoveResponse, 'secondDaemon'>;

/** With the check of the registry, it has to fit into one request of a browser. */
const pairingTimeoutMs = 40_000;
const invitationMs = 300_000;
/** The other keys would make the second daemon something else than a single syncer in its own directory. */
const settableKey =
  /^(?:(?:registry|rules|guard|calls|reach|peers|canary|tls|log|gossip|rpc|metrics)\.|node$)/;

/** `sites` are the other sites that this daemon knows. Rejects with `move.…`, or a problem of the settings. */
export function startMove(
  run: MoveRun,
  request: StartMoveRequest,
  sites: readonly string[],
  by: Person,
): Promise<Started> {
  const { from, to, retired } = run.setting() ?? {};
  const running = run.record.current;
  if (running !== undefined || (from !== undefined && retired === undefined)) {
    const names = { from: running?.from.name ?? from ?? '', to: running?.to.name ?? to ?? '' };
    throw new SyncerError('move.running', names);
  }
  const isNew = request.registry !== '' || request.kind !== '';
  return isNew ? setUp(run, request, sites, by) : declare(run, request, sites, by);
}

async function declare(
  run: MoveRun,
  request: StartMoveRequest,
  sites: readonly string[],
  by: Person,
): Promise<Started> {
  const own = run.parts.site.cluster;
  const [from, to] = [request.from || own, request.to || own];
  if (from === to) throw new SyncerError('move.no-target');
  const unknown = [from, to].find((name) => name !== own && !sites.includes(name));
  if (unknown !== undefined) throw new SyncerError('move.no-site', { site: unknown });
  if (own !== from && own !== to) {
    throw new SyncerError('move.elsewhere', { site: from, command: 'start' });
  }
  const sinceMs = run.context.clock.nowMs();
  if (!request.dryRun) {
    await run.changeSetting({ from, to, sinceMs });
    run.audit(by, because('move-started', { from, to }));
  }
  return { move: { from, to, sinceMs }, steps: [step('record', { from, to })] };
}

async function setUp(
  run: MoveRun,
  request: StartMoveRequest,
  sites: readonly string[],
  by: Person,
): Promise<Started> {
  const { config, clock } = run.context;
  const from = config.clusterName;
  if (request.from !== '' && request.from !== from) {
    throw new SyncerError('move.elsewhere', { site: request.from, command: 'start' });
  }
  if (config.mode === 'cluster') throw new SyncerError('move.replicas');
  const { standing, expelledBy } = run.parts.poolAdmin.view();
  if (standing === 'waiting' || expelledBy !== '') throw new SyncerError('move.no-pool');
  const to = chooseName(run, request.to, sites);
  const sharedRules = run.context.rules?.values;
  const sharedSettings = sharedSettingsOf(run.context.configAccess.view().values);
  const { text, config: second } = await settingsFor(run, request, to, by);
  await requireOtherRegistry(run, second);

  const { kind, addresses } = second.registry;
  const { gossip, rpc } = second;
  const ports = [gossip.bind, rpc.bind].map(({ host, port }) => hostPort(host, port)).join(', ');
  const directory = secondDirectory(config.dataDir);
  const steps = [
    step('second', { to, kind, address: addresses.join(', '), directory }),
    step('pair', { from, to }),
    ...(sites.length > 0 && !isLoopback(rpc.bind.host) ? [step('ports', { to, ports })] : []),
  ];
  const sinceMs = clock.nowMs();
  if (request.dryRun) return { move: { from, to, sinceMs }, steps };

  const move: RunningMove = {
    from: { name: from, kind: config.registry.kind },
    to: { name: to, kind },
    hasSecond: true,
    phase: 'starting',
  };
  run.remember(move);
  try {
    await run.changeSetting({ from, to, sinceMs });
    await prepareDirectory(run, second, text);
    updateMoveRecord(directory, { sharedRules, sharedSettings });
    await pair(run, to);
    run.remember({ ...move, phase: 'running' });
  } catch (error) {
    // If the daemon is stopping, its next start goes back.
    if (!run.isStopping) await goBack(run, move);
    throw error;
  }
  run.audit(by, because('move-started', { from, to }));
  return { move: { from, to, sinceMs }, steps };
}

function chooseName({ parts }: MoveRun, wanted: string, sites: readonly string[]): string {
  const own = parts.site.cluster;
  const { retired = [] } = parts.engine.status();
  const active = sites.filter((name) => !retired.includes(name));
  const taken = new Set([
    own,
    ...active,
    ...parts.poolAdmin.view().sites,
    ...parts.site.directory.workstations(),
  ]);
  if (taken.has(wanted)) throw new SyncerError('move.name-taken', { site: wanted });
  // A Go syncer removes the copies of one such site whenever it reads the other.
  const hasGoSyncers = parts.membership.view.peers.some(({ replicates }) => !replicates);
  const isAlike = (name: string): boolean => name.startsWith(own) || own.startsWith(name);
  if (wanted !== '') {
    if (hasGoSyncers && isAlike(wanted))
      throw new SyncerError('move.similar-name', { site: wanted, own });
    return wanted;
  }
  for (let number = 2; ; number += 1) {
    const name = hasGoSyncers ? `${number}-${own}` : `${own}-${number}`;
    if (!taken.has(name)) return name;
  }
}

async function settingsFor(
  { context, parts }: MoveRun,
  request: StartMoveRequest,
  name: string,
  by: Person,
) {
  const { config, configAccess, input, rules } = context;
  if (input === undefined) throw errorOf(configErrorOf(noFile));
  const given = editsOf(request.settings);
  const refused = given.find(({ key }) => !settableKey.test(key));
  if (refused !== undefined) {
    throw wrongArgument('settings', refused.key, 'registry.…, rules.…, gossip.…, rpc.…');
  }
  if (isManager(by)) refuse(reservedProblem('registry', request.registry));
  const { edits } = await identifyRegistry({
    ...request,
    addresses: request.registry,
    edits: given,
  });
  const { security } = parts.site;
  const listen: typeof security.listen = (address) => security.listen(address);
  const values = withRulesInForce(configAccess.view().values, rules?.values);
  const first = {
    config,
    values,
    gossip: listen(config.gossip.bind),
    rpc: listen(config.rpc.bind),
  };
  const inherited = [
    ...(await secondEdits(first, name)),
    { key: 'move.since', value: new Date(context.clock.nowMs()).toISOString() },
  ];
  if (isManager(by)) {
    const file = new ConfigFile(secondInput(input, config.dataDir));
    const [text, candidate] = [editedText('', inherited), editedText('', [...inherited, ...edits])];
    refuse(remoteProblems({ file, text, candidate, edits, running: config })[0]);
  }
  return secondSettings(input, config.dataDir, [...inherited, ...edits]);
}

async function requireOtherRegistry(run: MoveRun, second: Config): Promise<void> {
  const { context, parts } = run;
  const { config, clock } = context;
  const { registry } = second;
  const address = registry.addresses.join(', ');
  const sample = await readRegistry(second, clock);
  const own = { registry: config.registry, sample: parts.engine.registrySample };
  if (await isSameRegistry(own, { registry, sample })) {
    throw new SyncerError('move.same-registry', { address, site: config.clusterName });
  }
  const served = parts.site.directory.syncers().flatMap((member) => {
    const tags = member.info;
    if (member.status !== 'alive' || tags.cluster === config.clusterName) return [];
    if (compareSamples(tags.holds ?? '', sample) === 'same') return [tags.cluster];
    // An identity does not say which namespace a site uses, and has another host in place of loopback.
    const hosts = isOwnAddress(member.address) ? [hostname(), member.address] : [hostname()];
    const isAtAddress = hosts.some(
      (host) => registryIdentity(registry.addresses, host) === tags.registry,
    );
    return isAtAddress && Object.keys(registry.options).length === 0 ? [tags.cluster] : [];
  });
  if (served[0] !== undefined) throw new SyncerError('move.has-site', { address, site: served[0] });
}

async function prepareDirectory(run: MoveRun, second: Config, text: string): Promise<void> {
  const { config, clock } = run.context;
  removeSecondDirectory(config.dataDir);
  // This creates it, closed to other users.
  holdDataDir(second.dataDir, clock.nowMs()).release();
  replaceFile(secondSettingsFile(config.dataDir), text);
  // The gossip keys may have been changed since they were configured.
  const keyring = dataPath(config.dataDir, 'keyring.json');
  if (existsSync(keyring)) copyFileSync(keyring, dataPath(second.dataDir, 'keyring.json'));
  if (run.parts.site.security.pool === undefined) return;
  const addresses = [run.localAddress('rpc')];
  const { code } = await run.parts.poolAdmin.invite(
    { forMs: invitationMs, addresses },
    { isForSuccessor: true },
  );
  const { dataDir, clusterName: site, node } = second;
  await joinPool(code, { dataDir, site, node, isReplica: false, isSuccessor: true }, clock.nowMs());
}

/** Starts the second daemon, and waits until each hears the other. */
async function pair(run: MoveRun, to: string): Promise<void> {
  const second = run.startSecond(to);
  const own = run.parts.site.cluster;
  const fail = (detail: string) => new SyncerError('move.second-failed', { to, detail });
  const isPaired = await run.until(async () => {
    const peers = (await second.state())?.peers?.peers ?? [];
    const { problem } = second.health;
    if (problem !== undefined) throw fail(problem);
    const hearsUs = peers.some(({ cluster, link }) => cluster === own && link === 'connected');
    return hearsUs && run.isConnected(to);
  }, pairingTimeoutMs);
  if (isPaired) return;
  const text = second.health.worstCondition?.text;
  const reason = text && renderText(text, createTranslator('en'), run.context.clock.nowMs());
  const linkReason = run.peer(to)?.linkReason ?? '';
  throw fail(reason ?? (linkReason === '' ? 'ETIMEDOUT' : linkReason));
}
