// Prepares the line for a machine that takes the place of a site's present one, or of one of its three syncers. A site's
// former machine is expelled only when the new one joins, so nothing is missing meanwhile, and repeating this is harmless.

import { listOf } from '../control/held-facts.ts';
import { SyncerError } from '../errors.ts';
import type { InviteResponse, ManagedSite } from '../gen/syncer/control/v1/control.ts';
import { invitationsOf, type SetupAnswers } from '../setup/setup-line.ts';
import { isLimited } from '../status/limited.ts';
import { harmless } from '../text/harmless.ts';
import { addressesKey } from '../text/registry-address.ts';
import { codeOf, defineAction, typedName, type Daemon } from './action.ts';
import {
  copiesEverywhere,
  describeEverywhere,
  edgesOf,
  isRunning,
  namesOf,
  olderSyncerOf,
  settingOf,
  survey,
  type Fleet,
  type Reached,
  type Survey,
} from './fleet.ts';
import { isRemoved } from './syncers.ts';
import { waitForDaemon } from './wait.ts';

export interface Replacement {
  readonly site: string;
  /** The member that the new machine connects to. By default, one that others can dial. */
  readonly via?: string | undefined;
  /** Of that member, as the new machine reaches it. */
  readonly addresses: readonly string[];
  /** Of the registry. By default, that of the former machine. */
  readonly registry?: string | undefined;
}

/** What the line for the new machine is made of. */
export interface Invited {
  readonly invitation: InviteResponse;
  readonly inviter: { readonly name: string; readonly daemon: Daemon };
  readonly answers: Omit<SetupAnswers, 'code'>;
  /** Set for a replica that a manager has invited: the keys to set at the new machine. */
  readonly withheld?: string | undefined;
}

const gossipMs = 10_000;
const loopback = /(?:^|[/,])(?:localhost|127\.[\d.]+|\[::1\])(?:[:/,]|$)/;

export const replaceMachine = (wish: Replacement, fleet: Fleet) => {
  const { site } = wish;
  return defineAction({
    method: 'invite',
    heading: (t) => ({ title: t('action.replace.title'), verb: t('ui.add.site.do') }),
    async plan() {
      const facts = await survey(fleet);
      const { pool, reached } = facts;
      const manager = reached[0].name;
      if (site === manager) throw new SyncerError('pool.expel-itself', { site });
      if (![...pool.sites, ...pool.expelled].includes(site))
        throw new SyncerError('request.not-found', { kind: 'cluster', name: site });
      const former = facts.managed.find(({ name }) => name === site);
      const inviters = invitersFor(facts, site);
      const inviter = inviters.find(({ name }) => name === (wish.via ?? name));
      if (inviter === undefined)
        throw new SyncerError('pool.no-inviter', {
          names: inviters.map((one) => one.name).join(', ') || 'none',
        });
      const admins = reached.filter(({ isAdmin }) => isAdmin).map(({ name }) => name);
      const adminOf = (name: string) =>
        facts.managed.some((one) => one.name === name && one.role === 'administrator');
      const { registry, ...inherited } = inheritedFrom(former);
      return {
        ...inherited,
        registry: wish.registry ?? registry,
        isRegistryLocal: wish.registry === undefined && loopback.test(registry),
        manager,
        inviter,
        inviters: inviters.map(({ name }) => name),
        isRunning: isRunning(facts, site),
        older: olderSyncerOf(facts, [site]),
        isMember: pool.sites.includes(site),
        isMoving: namesOf(pool, site).length > 1,
        syncers: former?.report?.syncers.filter(({ status }) => status !== 'left').length ?? 1,
        edges: edgesOf(facts, [site]),
        unmanaged: pool.sites.filter(
          (name) => name !== site && !admins.includes(name) && !adminOf(name),
        ),
        copies: await copiesEverywhere(facts, [site]),
      };
    },
    describe(plan, t) {
      const { inviter, registry, settings, missing, edges, unmanaged, older } = plan;
      if (plan.isMoving && plan.isRunning)
        return { lines: [t('action.replace.moving', { site })], kind: 'refused' };
      const tooOld = older === undefined ? [] : [t('action.remove.older', { site, older })];
      // It would go on writing to the registry, beside the new machine.
      if (older === 'running') return { lines: tooOld, kind: 'refused' };
      const say = (applies: boolean, key: Note, names: readonly string[] = []) =>
        applies
          ? [t(`action.replace.${key}`, { site, via: inviter.name, names: listOf(names, t) })]
          : [];
      const keys = settings.map((one) => one.slice(0, one.indexOf('=')));
      const former = plan.isMember ? (plan.isRunning ? 'running' : 'offline') : 'expelled';
      return {
        lines: [
          t('action.replace.about', { site, former, via: inviter.name }),
          ...describeEverywhere({ ...plan.copies, unasked: [] }, 'kept', t).notes,
          ...(registry === '' ? [] : [t('action.replace.registry', { registry })]),
          ...say(keys.length > 0, 'settings', keys),
        ],
        notes: [
          ...say(missing.length > 0, 'missing', missing),
          ...say(unmanaged.length > 0, 'accept', unmanaged),
          ...say(plan.syncers > 1, 'three'),
          ...say(plan.isMoving, 'move-ends'),
        ],
        warnings: [
          ...tooOld,
          ...say(plan.rulesMark === undefined, 'no-rules'),
          ...say(registry === '', 'no-registry'),
          ...say(plan.isRegistryLocal, 'local-registry'),
          ...say(edges.length > 0, 'edges', edges),
          ...say(
            wish.addresses.length === 0 && (inviter.dialsOut || inviter.isWorkstation),
            'hidden',
          ),
        ],
      };
    },
    async apply(waiting, plan): Promise<Invited> {
      const { inviter, manager, registry, settings, rulesMark } = plan;
      const invite = async (mark?: string): Promise<InviteResponse> => {
        const asked = { site, inviter: inviter.name, rulesMark: mark };
        const order = await fleet.daemonAt().signReplacement(asked);
        return inviter.daemon.invite({ ...order, addresses: [...wish.addresses] });
      };
      const withRules = async (): Promise<InviteResponse | undefined> => {
        try {
          return await invite(rulesMark);
        } catch (error) {
          if (codeOf(error) !== 'invite.rules-changed') throw error;
          // The inviter may learn of the last change a moment after us.
          return plan.isRunning
            ? waitForDaemon(waiting, () => invite(rulesMark), gossipMs)
            : undefined;
        }
      };
      const current = rulesMark === undefined ? undefined : await withRules();
      const isPaused = current === undefined;
      return {
        invitation: current ?? (await invite()),
        inviter,
        answers: { name: site, registry, manager, settings, isPaused },
      };
    },
    report: (_result, t) => ({ lines: [t('action.replace.invited', { site })] }),
  });
};

type Note =
  | 'settings'
  | 'missing'
  | 'accept'
  | 'three'
  | 'move-ends'
  | 'no-rules'
  | 'no-registry'
  | 'local-registry'
  | 'edges'
  | 'hidden';

/** Returns the members that can admit a successor, first those that it is likely to reach. That may be the site itself. */
function invitersFor({ state, reached }: Survey, site: string): readonly Reached[] {
  const rank = (one: Reached): number =>
    4 * Number(one.dialsOut) + 2 * Number(one.isWorkstation) + Number(one.name === site);
  return reached
    .filter(({ name, isAdmin }) => isAdmin && !isLimited(state, name))
    .filter(({ knowsReplacements }) => knowsReplacements)
    .toSorted((a, b) => rank(a) - rank(b));
}

/** The site may be stolen, and the line is run as root. So each value is encoded again, and `syncer setup` checks the keys. */
function inheritedFrom(former: ManagedSite | undefined) {
  const keys = (former?.settings?.changes ?? []).flatMap(({ key }) =>
    /^\w[\w.]*$/.test(key) && key !== addressesKey ? key : [],
  );
  const missing = keys.filter((key) => settingOf(former, key) === undefined);
  const addresses = settingOf(former, addressesKey);
  return {
    registry: harmless(
      Array.isArray(addresses) ? addresses.join() : (former?.report?.registryAddress ?? ''),
    ),
    settings: keys
      .filter((key) => !missing.includes(key))
      .map((key) => `${key}=${JSON.stringify(settingOf(former, key))}`),
    missing,
    rulesMark: missing.some((key) => key.startsWith('rules.'))
      ? undefined
      : former?.settings?.rulesMark,
  };
}

/** The site keeps running on its two other syncers, one of which invites the new machine. */
export const replaceReplica = (wish: Replacement, node: string, fleet: Fleet) => {
  const { site } = wish;
  return defineAction({
    method: 'removeReplica',
    asks: true,
    heading: (t) => ({ title: t('action.replace.title'), verb: t('ui.add.site.do') }),
    async plan() {
      const isOwn = (await fleet.daemonAt().cluster({})).cluster === site;
      const { mode, replicas } = await fleet.daemonAt(isOwn ? undefined : { site }).cluster({});
      const listed = replicas.filter((one) => !isRemoved(one));
      const former = listed.find((one) => one.node === node);
      // After an interruption it is gone already, and its place is free.
      if (mode !== 'cluster' || (former === undefined && listed.length > 2))
        throw new SyncerError('request.not-found', { kind: 'replica', name: node });
      if (isOwn && former?.self === true)
        throw new SyncerError('pool.expel-itself', { site: node });
      const others = listed.filter((one) => one !== former);
      const running = others.filter(({ status }) => status === 'alive');
      const via = running.find((one) => (isOwn ? one.self : one.leads)) ?? running[0];
      return {
        via: via?.node ?? '',
        daemon: fleet.daemonAt(isOwn ? undefined : { site, node: via?.node ?? '' }),
        isListed: former !== undefined,
        isRunning: former?.status === 'alive',
        hasQuorum: running.length >= 2,
      };
    },
    describe({ via, isListed, isRunning: runs, hasQuorum }, t) {
      if (!hasQuorum)
        return { lines: [t('action.replace.no-quorum', { site, node })], kind: 'refused' };
      const former = isListed ? (runs ? 'running' : 'offline') : 'gone';
      return {
        lines: [t('action.replace.replica', { site, node, via, former })],
        typed: runs ? typedName(node, t) : undefined,
      };
    },
    async apply(waiting, { via, daemon, isListed }): Promise<Invited> {
      // etcd refuses for some seconds after a failure, and after a change of its members.
      const dismiss = () => daemon.dismissReplica({ node });
      if (isListed && (await waitForDaemon(waiting, dismiss, 30_000)) === undefined)
        await dismiss();
      const isFree = async () => (await daemon.replicaSetup({})).machines.length < 2 || undefined;
      await waitForDaemon(waiting, isFree, 10_000);
      const made = await daemon.inviteReplicas({ addresses: [...wish.addresses] });
      const [invitation = { code: '', ...made }] = invitationsOf(made);
      return { invitation, inviter: { name: via, daemon }, answers: {}, withheld: made.withheld };
    },
    report: (_result, t) => ({ lines: [t('action.replace.invited', { site: node })] }),
  });
};
