// Every request of the control API: who may send it, and its name and schema in the HTTP API, which
// the page also uses. The permission check, the contract of the page and the reference follow from this table.

import * as z from 'zod';
import type { ControlServiceService } from '../gen/syncer/control/v1/control.ts';
import { controlApi } from './api-version.ts';
import { demoActions } from './demo.ts';
import { pauseDirections } from './pause-choices.ts';
import {
  backTo,
  body,
  callsChange,
  changes,
  empty,
  endMove,
  except,
  flag,
  heldPage,
  invitation,
  mapped,
  name,
  page,
  pieces,
  probe,
  rulesText,
  selection,
  selectionMessage,
  sharing,
  signed,
  siteInvitation,
  withAddresses,
} from './request-schemas.ts';
import { local, managed, type RequestSpec } from './request-spec.ts';

type Methods = typeof ControlServiceService;
export type ControlMethod = keyof Methods;
/** The methods that answer with a stream. */
export type StreamMethod = {
  [Method in ControlMethod]: Methods[Method]['responseStream'] extends true ? Method : never;
}[ControlMethod];
export type RequestOf<Method extends ControlMethod> = Parameters<
  Methods[Method]['requestSerialize']
>[0];
export type ResponseOf<Method extends ControlMethod> = ReturnType<
  Methods[Method]['responseDeserialize']
>;

export const requests = {
  getVersion: {
    ...managed('viewer'),
    routes: {
      version: mapped(empty.schema, (_, clientVersion) => ({
        clientVersion,
        apiMin: controlApi.min,
        apiMax: controlApi.max,
      })),
    },
  },
  getState: { ...managed('viewer'), replicas: 'merged', routes: { state: empty } },
  watchState: {
    ...managed('viewer'),
    stream: true,
    routes: {
      watchState: body({ minIntervalMs: z.number().min(0), strict: flag }),
    },
  },
  getTopology: { ...managed('viewer'), routes: { topology: empty } },
  getSiteHistory: {
    ...managed('viewer'),
    replicas: 'leader',
    routes: { siteHistory: body({ site: name }) },
  },

  listServices: {
    ...managed('viewer'),
    replicas: 'leader',
    routes: { services: body({ page, text: name, cluster: name }) },
  },
  getServiceMatrix: {
    ...managed('viewer'),
    replicas: 'leader',
    routes: {
      serviceMatrix: body({
        ...page.pick({ offset: true, limit: true }).shape,
        text: name,
        app: name,
        site: name,
        view: name,
        id: name,
        sortBy: name.optional(),
        descending: flag,
        compact: flag,
        strict: flag,
        name: name.optional(),
      }),
    },
  },
  dismissServices: {
    ...managed('operator'),
    routes: {
      dismissServices: body({ services: z.array(name).max(1000), all: flag }),
    },
  },
  listInstances: {
    ...managed('viewer'),
    replicas: 'leader',
    routes: {
      instances: body({
        page,
        text: name,
        cluster: name,
        state: name,
        status: name.optional(),
        service: name.optional(),
      }),
    },
  },
  getInstance: {
    ...managed('viewer'),
    replicas: 'leader',
    routes: { instance: body({ instanceId: name, serviceId: name }) },
  },
  explain: {
    ...managed('viewer'),
    replicas: 'leader',
    routes: { explain: body({ subject: name, withoutVerdict: z.boolean().optional() }) },
  },
  why: {
    ...managed('viewer'),
    replicas: 'leader',
    routes: {
      why: body({ subject: name, service: name.optional(), repeated: z.boolean().optional() }),
    },
  },
  getImpact: {
    ...managed('viewer'),
    replicas: 'merged',
    routes: {
      impact: body({
        cluster: name,
        limit: z.int().min(0).max(100_000),
        strict: flag,
      }),
    },
  },
  getServiceUse: {
    ...managed('viewer'),
    replicas: 'leader',
    routes: { serviceUse: body({ id: name }) },
  },
  // Like the self-checks, it takes no address from the caller.
  tryAddresses: {
    ...managed('viewer'),
    replicas: 'leader',
    routes: { tryAddresses: body({ services: z.array(name).max(1000), site: name }) },
  },
  suggest: { ...managed('viewer'), routes: { suggest: body({ text: name }) } },
  plan: {
    ...managed('viewer'),
    routes: { plan: body({ rules: rulesText.optional() }) },
  },
  getRules: { ...managed('viewer'), routes: { rules: empty } },
  previewRules: {
    ...managed('viewer'),
    routes: { previewRules: body({ rules: rulesText, sharing: sharing.optional() }) },
  },
  applyRules: {
    ...managed('administrator'),
    routes: { applyRules: body({ expectedVersion: name, rules: rulesText }) },
  },
  getCalls: { ...managed('viewer'), replicas: 'merged' },
  getRequestedCalls: { ...managed('viewer'), replicas: 'leader' },
  planCalls: { ...managed('viewer'), routes: { planCalls: { schema: callsChange } } },
  changeCalls: {
    ...managed('administrator'),
    routes: { changeCalls: body({ change: callsChange, expectedVersion: name }) },
  },
  listDifferences: {
    ...managed('viewer'),
    replicas: 'leader',
    routes: {
      differences: body({
        cluster: name,
        except: z.array(name).max(100),
        limit: z.int().min(0).max(10_000),
      }),
    },
  },

  listHeld: { ...managed('viewer'), routes: { held: body({ cluster: name }) } },
  reviewHeld: { ...managed('viewer'), replicas: 'leader', routes: { reviewHeld: body(heldPage) } },
  listHeldCopies: {
    ...managed('viewer'),
    replicas: 'leader',
    routes: { heldCopies: body({ ...heldPage, originServiceId: name }) },
  },
  approve: {
    ...managed('operator'),
    routes: {
      approve: mapped(z.strictObject({ selection, kept: z.boolean().optional() }), (given) => ({
        ...selectionMessage(given.selection),
        ...(given.kept === true && { kept: true }),
      })),
    },
  },
  keep: {
    ...managed('operator'),
    routes: {
      keep: mapped(z.strictObject({ selection, untilMs: z.number().optional() }), (given) => ({
        ...given,
        selection: selectionMessage(given.selection),
      })),
    },
  },
  pause: {
    ...managed('operator'),
    routes: {
      pause: body({
        cluster: name,
        untilMs: z.number().optional(),
        direction: z.enum(pauseDirections).optional(),
      }),
    },
  },
  resume: { ...managed('operator'), routes: { resume: body({ cluster: name }) } },
  quarantine: {
    ...managed('operator'),
    routes: { quarantine: body({ cluster: name, action: z.enum(['plan', 'start', 'end']) }) },
  },
  stopWaiting: { ...managed('operator'), routes: { stopWaiting: empty } },
  closeSite: {
    ...managed('administrator'),
    routes: {
      // A name that is empty by mistake must not withdraw all copies.
      retire: body({ cluster: name.min(1), action: z.enum(['plan', 'close', 'reopen']) }),
      withdraw: mapped(z.object({ action: z.enum(['plan', 'close']) }), ({ action }) => ({
        cluster: '',
        action,
      })),
      undoWithdraw: mapped(empty.schema, () => ({ cluster: '', action: 'reopen' })),
    },
  },

  listMoves: { ...managed('viewer'), routes: { moves: empty } },
  getMove: {
    ...managed('viewer'),
    routes: {
      move: mapped(
        z.strictObject({
          ...page.pick({ offset: true, limit: true }).shape,
          from: name,
          to: name,
          text: name,
          states: z.array(name).max(10),
          except,
        }),
        (given) => ({ ...given, except: given.except ?? [] }),
      ),
    },
  },
  startMove: {
    ...managed('administrator'),
    routes: {
      startMove: body({
        from: name,
        to: name,
        registry: name,
        kind: name,
        settings: z
          .array(z.strictObject({ key: name, valueJson: z.string().max(65_536) }))
          .max(100),
        dryRun: z.boolean(),
      }),
    },
  },
  finishMove: {
    ...managed('administrator'),
    routes: {
      finishMove: mapped(z.strictObject({ ...endMove, except }), (given) => ({
        ...given,
        except: given.except ?? [],
      })),
    },
  },
  cancelMove: { ...managed('administrator'), routes: { cancelMove: body(endMove) } },

  listMembers: { ...managed('viewer') },
  query: {
    ...managed('viewer'),
    routes: {
      query: mapped(z.strictObject({ service: name, instance: name }), (given) => ({
        ...given,
        timeoutMs: 0,
        limit: 0,
      })),
    },
  },
  leave: {
    ...managed('administrator'),
    // For a planned absence, all copies may have to be written again with longer leases.
    routes: { leave: body({ forMs: z.number().positive().optional() }) },
  },
  forceLeave: {
    ...managed('operator'),
    routes: { forceLeave: body({ node: name, prune: z.boolean() }) },
  },
  keys: {
    ...local('administrator'),
    routes: { keys: body({ operation: z.enum(['list', 'install', 'use', 'remove']), key: name }) },
  },

  invite: {
    ...managed('administrator'),
    routes: { invite: mapped(siteInvitation, withAddresses) },
  },
  listInvitations: { ...managed('viewer'), routes: { invitations: empty } },
  revokeInvitation: {
    ...managed('administrator'),
    routes: { revokeInvitation: body({ id: name }) },
  },
  joinPool: {
    ...local('administrator'),
    routes: { joinPool: body({ code: name, leavePool: flag }) },
  },
  // These carry the recovery key, so the HTTP API does not offer them.
  createRecoveryKey: { ...local('administrator') },
  announceRecoveryKey: { ...local('administrator') },
  takeOver: { ...local('administrator') },
  expel: {
    ...managed('administrator'),
    routes: { expel: body({ site: name, removeCopies: z.boolean(), dismiss: flag }) },
  },
  signReplacement: {
    ...local('administrator'),
    routes: {
      signReplacement: body({ site: name, inviter: name, rulesMark: z.string().optional() }),
    },
  },
  renameSite: {
    ...managed('administrator'),
    routes: { renameSite: body({ name, dryRun: z.boolean() }) },
  },
  secure: {
    ...local('administrator'),
    routes: { secure: body({ finish: z.boolean() }) },
  },

  getCluster: { ...managed('viewer'), routes: { cluster: empty } },
  transferLeader: {
    ...managed('operator'),
    routes: { transferLeader: body({ to: name.optional() }) },
  },
  removeReplica: {
    ...managed('administrator'),
    routes: {
      dismissReplica: mapped(z.object({ node: name }), ({ node }) => ({
        node,
        rejoin: false,
        dismiss: true,
      })),
    },
  },
  getReplicaSetup: { ...managed('viewer'), routes: { replicaSetup: empty } },
  inviteReplicas: {
    ...managed('administrator'),
    routes: { inviteReplicas: mapped(invitation, withAddresses) },
  },
  switchToCluster: { ...managed('administrator'), routes: { switchToCluster: empty } },
  cancelReplicas: {
    ...managed('administrator'),
    routes: { cancelReplicas: body({ forGood: flag }) },
  },

  listActivity: {
    ...managed('viewer'),
    replicas: 'merged',
    routes: {
      activity: body({
        cluster: name,
        service: name,
        instance: name,
        action: name,
        beforeMs: z.number().optional(),
        limit: z.int().min(1).max(1000),
      }),
    },
  },
  listIncidents: {
    ...managed('viewer'),
    replicas: 'merged',
    routes: {
      incidents: body({
        cluster: name,
        limit: z.int().min(1).max(1000),
        troubles: z.boolean(),
        allKinds: flag,
      }),
    },
  },
  streamLogs: {
    ...managed('viewer'),
    stream: true,
    routes: {
      logs: mapped(
        z.strictObject({ level: name, part: name, tail: z.int().min(0).max(10_000), follow: flag }),
        (given) => ({ ...given, follow: given.follow ?? true, previous: true }),
      ),
    },
  },
  runDiagnostics: {
    ...managed('viewer'),
    stream: true,
    routes: { diagnostics: body({ checks: z.array(name).max(100) }) },
  },

  getConfig: { ...managed('viewer'), routes: { config: empty } },
  validateConfig: {
    ...managed('administrator'),
    onlyReads: true,
    routes: { validateConfig: body({ changes, withChecks: flag, withValues: flag, backTo }) },
  },
  testWebhooks: {
    ...managed('administrator'),
    onlyReads: true,
    routes: { testWebhooks: body({ changes }) },
  },
  applyConfig: {
    ...managed('administrator'),
    routes: { applyConfig: body({ expectedVersion: name, changes, overwrite: flag }) },
  },
  rollBackConfig: {
    ...managed('administrator'),
    routes: { rollBackConfig: body({ expectedVersion: name, backTo }) },
  },
  dismissTrial: { ...managed('administrator'), routes: { dismissTrial: body({}) } },

  whoAmI: { ...managed('viewer'), routes: { whoAmI: empty } },
  listTokens: { ...local('administrator'), onlyReads: true, routes: { tokens: empty } },
  createToken: {
    ...local('administrator'),
    routes: { createToken: body({ name, role: name, forMs: z.number().positive().optional() }) },
  },
  withdrawToken: { ...local('administrator'), routes: { withdrawToken: body({ name }) } },
  makeUiLink: { ...local('viewer') },

  listManagers: { ...managed('viewer'), routes: { managers: empty } },
  allowManager: {
    ...managed('administrator'),
    routes: { allowManager: body({ site: name, role: name, dryRun: z.boolean(), key: name }) },
  },
  revokeManager: { ...managed('administrator'), routes: { revokeManager: body({ site: name }) } },
  watchManagedSites: { ...local('viewer'), stream: true, routes: { watchManagedSites: empty } },
  // The request in it needs its own role, too.
  forward: { ...local('viewer'), stream: true },

  getUpgrade: { ...managed('viewer'), routes: { upgradeState: empty } },
  offerUpgrade: {
    ...managed('administrator'),
    routes: { offerUpgrade: body({ signed, dryRun: z.boolean() }) },
  },
  offerInstaller: {
    ...managed('administrator'),
    routes: {
      offerInstaller: body({ invitation: name, path: name, sha256: name, size: z.uint32() }),
    },
  },
  sendProgram: { ...managed('administrator'), routes: { sendProgram: pieces } },
  startUpgrade: {
    ...managed('administrator'),
    routes: {
      startUpgrade: body({
        signed: signed.optional(),
        order: z
          .strictObject({
            challenge: name,
            signature: z.strictObject({ key: name, signature: name }),
          })
          .optional(),
      }),
    },
  },
  confirmUpgrade: {
    ...managed('administrator'),
    routes: { confirmUpgrade: body({ version: name }) },
  },
  revokeUpgradeKey: {
    ...managed('administrator'),
    routes: { revokeUpgradeKey: body({ key: name }) },
  },

  changeDemo: {
    ...managed('operator'),
    routes: { changeDemo: body({ action: z.enum(demoActions) }) },
  },
  shutdown: { ...local('administrator') },
  restart: {
    ...managed('administrator'),
    routes: { restart: { ...empty, toResponse: () => null } },
  },
  accept: {
    ...managed('administrator'),
    routes: { accept: body({ dryRun: z.boolean(), peer: name.optional() }) },
  },
  probeAddress: {
    ...managed('administrator'),
    onlyReads: true,
    routes: {
      probeRegistry: probe('registry'),
      probeJoin: probe('join'),
      probeListen: probe('listen'),
      probeInvitation: probe('invitation'),
    },
  },
} as const satisfies {
  [Method in ControlMethod]: RequestSpec<RequestOf<Method>, ResponseOf<Method>> &
    (Method extends StreamMethod ? { stream: true } : { stream?: never });
};

/** All methods of the HTTP API, each with its RPC. */
export const routes = Object.entries<RequestSpec>(requests).flatMap(([method, spec]) =>
  Object.entries(spec.routes ?? {}).map(([routeName, route]) => ({
    name: routeName,
    method: method as ControlMethod,
    route,
    isStream: spec.stream === true,
  })),
);
