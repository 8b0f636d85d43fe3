// Asks for what is missing, tries the answers, and works out the edits of the settings. Nothing is changed.

import { hostname } from 'node:os';
import { SyncerError } from '../../../proto/errors.ts';
import { noRegistry } from '../../../proto/status/workstation.ts';
import { addressesKey } from '../../../proto/text/registry-address.ts';
import { kindKey } from '../../config/address-settings.ts';
import type { ConfigEdit } from '../../config/live/types.ts';
import { probeInvitation } from '../../mesh/trust/invitation-probe.ts';
import { hasPool } from '../../mesh/trust/pool-file.ts';
import { hasDataFile } from '../../store/data-dir/files.ts';
import {
  asText,
  codeOf,
  editsOf,
  missing,
  readSettings,
  type Enrolment,
  type Settings,
} from './answers.ts';
import type { Dialogue } from './dialogue.ts';
import { hasJoined } from './enrol.ts';
import { knownSite, requireSameSite, type KnownSite } from './known-site.ts';
import { hasCode } from './local-daemon.ts';
import { recogniseRegistry, updateRegistry } from './registry.ts';
import { withoutLocked, type SiteFile } from './site-file.ts';
import type { Target } from './target.ts';

const defaultKey = 'pool.closedByDefault';

export interface Plan {
  /** Empty if the settings are right already. */
  readonly edits: readonly ConfigEdit[];
  readonly code: string | undefined;
  /** Whether the edits give the site its first name. */
  readonly namesSite: boolean;
}

export interface Situation {
  readonly dialogue: Dialogue;
  readonly target: Target;
  readonly file: SiteFile;
  /** It also receives the answers to questions. */
  readonly settings: Settings;
  readonly enrolment: Enrolment;
  /** A recovery file takes the place of an invitation. */
  readonly recovers?: boolean;
}

interface Invitation {
  readonly code: string;
  /** Of the inviter, if it was asked. */
  readonly site?: string | undefined;
  readonly isForReplica: boolean;
  /** The site whose machine this one replaces. */
  readonly replaces?: string | undefined;
}

export async function planSetup(situation: Situation): Promise<Plan> {
  const { dialogue, target, file, settings, enrolment, recovers = false } = situation;
  const known = knownSite(file, target.dataDir);
  requireSameSite(file, known, settings);
  const lacksName = known.name === undefined && !settings.has('clusterName');
  const lacksRegistry =
    known.kind === undefined &&
    !settings.has(addressesKey) &&
    ![noRegistry, 'kubernetes'].includes(String(settings.get(kindKey)));

  // First, because the code of a replica answers all other questions.
  let invitation: Invitation | undefined;
  if (enrolment.invitation !== undefined) {
    invitation = await tryInvitation(situation, enrolment.invitation, lacksRegistry);
  } else if (dialogue.canAsk && (lacksName || lacksRegistry) && !file.wasInPool && !recovers) {
    invitation = await dialogue.ask('invitation', '', async (typed) =>
      typed === '' ? undefined : tryInvitation(situation, typed, lacksRegistry),
    );
  }
  if (enrolment.manager !== undefined && invitation === undefined && !hasPool(target.dataDir))
    throw missing('--invitation <code>');

  let ofSite: readonly ConfigEdit[];
  if (invitation?.isForReplica === true) ofSite = replicaEdits(situation, known, invitation);
  else {
    const { replaces } = invitation ?? {};
    if (lacksName && replaces !== undefined) settings.set('clusterName', replaces);
    else if (lacksName) await askName(situation);
    const site = asText(settings.get('clusterName') ?? known.name);
    if (site === enrolment.manager) throw new SyncerError('manage.own-site', { site });
    if (replaces !== undefined && site !== replaces)
      throw new SyncerError('invite.for-successor', { site: replaces });
    const isNewName = replaces === undefined && !file.wasInPool;
    if (site === invitation?.site && isNewName && settings.get('mode') !== 'cluster')
      throw new SyncerError('invite.own-name', { site });
    if (known.kind !== undefined) ofSite = await updateRegistry(situation, known.kind);
    else ofSite = await (lacksRegistry ? askRegistry(situation) : recogniseRegistry(situation));
  }
  const edits = withoutLocked(file, [...machineEdits(situation, known, invitation), ...ofSite]);
  return {
    edits: (await file.differs(edits)) ? edits : [],
    code: invitation?.code,
    namesSite: known.name === undefined && invitation?.isForReplica !== true,
  };
}

async function tryInvitation(
  { dialogue, target, file, settings }: Situation,
  typed: string,
  lacksRegistry: boolean,
): Promise<Invitation> {
  const code = codeOf(typed);
  const preview = async (): Promise<Invitation> => {
    const { found, detail } = await probeInvitation(code);
    const [site, replaces] = [detail.site?.toString(), detail.replaces?.toString()];
    return { code, site, replaces, isForReplica: found === 'replica' };
  };
  if (hasJoined(target.dataDir, code)) {
    const isSingle = file.entries.some(({ key, value }) => key === 'mode' && value === 'single');
    // The line for a replica, pasted at another member, must not pass for done.
    const mayBeStray = isSingle && !settings.has('clusterName');
    const other = mayBeStray ? await preview().catch(() => undefined) : undefined;
    if (other?.isForReplica !== true) return { code, isForReplica: false };
    throw new SyncerError('setup.not-new', { site: other.site ?? '' });
  }
  try {
    return await dialogue.patiently(preview);
  } catch (error) {
    // An interrupted join may have used the code, and the inviter then accepts its key again.
    const mayBeOurs = hasDataFile(target.dataDir, 'pool.joining');
    if (!mayBeOurs || !hasCode(error, 'invite.used')) throw error;
    return { code, isForReplica: lacksRegistry };
  }
}

/** A replica gets name and registry from its site. It keeps a login, because a manager's invitation has none. */
function replicaEdits({ settings }: Situation, known: KnownSite, { site }: Invitation) {
  const name = known.name ?? settings.get('clusterName') ?? site;
  const isOther = name !== site || (known.name === undefined && known.kind !== undefined);
  if (site !== undefined && (isOther || settings.get(kindKey) === noRegistry))
    throw new SyncerError('setup.not-new', { site });
  return editsOf(settings).filter(({ key }) => !['clusterName', 'mode'].includes(key));
}

function machineEdits(
  { target, file, settings }: Situation,
  known: KnownSite,
  invitation: Invitation | undefined,
): readonly ConfigEdit[] {
  // With addresses of its own, the daemon would be open to everybody until it has joined.
  const isExposed = [...settings.keys()].some((key) => /^(?:gossip|rpc)\./.test(key));
  const staysClosed = invitation !== undefined && isExposed && !file.wasInPool;
  // The same line changes nothing at a site that listens only on loopback.
  const isNew = !file.wasInPool && (known.kind === undefined || isExposed);
  const closesByDefault =
    isNew && invitation === undefined && !settings.has('gossip.join') && !settings.has(defaultKey);
  // Nobody reads the output of a daemon in the background.
  const needsLog = target.service === undefined && known.kind === undefined;
  return [
    ...(staysClosed ? [{ key: 'pool.closed', value: true }] : []),
    ...(closesByDefault ? [{ key: defaultKey, value: true }] : []),
    ...(needsLog ? [{ key: 'log.file', value: true }] : []),
  ];
}

async function askName({ dialogue, settings }: Situation): Promise<void> {
  if (!dialogue.canAsk) throw missing('--cluster-name <name>');
  await dialogue.ask('name', hostname(), async (clusterName) => {
    settings.set('clusterName', readSettings({ clusterName }, {}).get('clusterName'));
  });
}

function askRegistry(situation: Situation): Promise<readonly ConfigEdit[]> {
  const { dialogue, target, file, settings } = situation;
  if (!dialogue.canAsk) throw missing('--registry-addr <url>');
  return dialogue.ask('registry', '127.0.0.1', (typed) => {
    const answered = new Map(settings).set(typed === noRegistry ? kindKey : addressesKey, typed);
    requireSameSite(file, knownSite(file, target.dataDir), answered);
    return recogniseRegistry({ ...situation, settings: answered });
  });
}
