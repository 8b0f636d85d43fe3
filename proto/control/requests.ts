// Every request of the control API: the role that it needs, and its name and schema in the HTTP API, which
// the page also uses. The permission check, the contract of the page and the reference follow from this table.

import * as z from 'zod';
import type { ControlServiceService } from '../gen/syncer/control/v1/control.ts';
import { parametersOf } from '../status/health.ts';
import type { ProbeResult } from '../probes/result.ts';
import { controlApi } from './api-version.ts';
import { demoActions } from './demo.ts';
import { pauseDirections } from './pause-choices.ts';
import {
  body,
  callsChange,
  changes,
  empty,
  heldPage,
  mapped,
  name,
  page,
  rulesText,
  selection,
  selectionMessage,
  sharing,
} from './request-schemas.ts';
import type { RequestSpec } from './request-spec.ts';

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

const probe = (kind: string) => ({
  ...mapped(z.strictObject({ address: name }), ({ address }) => ({ kind, address })),
  toResponse: ({ detail, ...found }: ResponseOf<'probeAddress'>): ProbeResult => ({
    ...found,
    detail: parametersOf(detail, String, 0) as ProbeResult['detail'],
  }),
});

const endMove = { dryRun: z.boolean(), force: z.boolean() };
const except = z.array(name).max(1000).optional();

export const requests = {
  getVersion: {
    role: 'viewer',
    routes: {
      version: mapped(empty.schema, (_, clientVersion) => ({
        clientVersion,
        apiMin: controlApi.min,
        apiMax: controlApi.max,
      })),
    },
  },
  getState: { role: 'viewer', replicas: 'merged' },
  watchState: {
    role: 'viewer',
    stream: true,
    routes: {
      watchState: body({ minIntervalMs: z.number().min(0), strict: z.boolean().optional() }),
    },
  },
  getTopology: { role: 'viewer', routes: { topology: empty } },
  getSiteHistory: {
    role: 'viewer',
    replicas: 'leader',
    routes: { siteHistory: body({ site: name }) },
  },

  listServices: {
    role: 'viewer',
    replicas: 'leader',
    routes: { services: body({ page, text: name, cluster: name }) },
  },
  getServiceMatrix: {
    role: 'viewer',
    replicas: 'leader',
    routes: {
      serviceMatrix: body({
        ...page.pick({ offset: true, limit: true }).shape,
        text: name,
        app: name,
        site: name,
        view: name,
        id: name,
        compact: z.boolean().optional(),
        strict: z.boolean().optional(),
        name: name.optional(),
      }),
    },
  },
  dismissServices: {
    role: 'operator',
    routes: {
      dismissServices: body({ services: z.array(name).max(1000), all: z.boolean().optional() }),
    },
  },
  listInstances: {
    role: 'viewer',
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
    role: 'viewer',
    replicas: 'leader',
    routes: { instance: body({ instanceId: name, serviceId: name }) },
  },
  explain: { role: 'viewer', replicas: 'leader', routes: { explain: body({ subject: name }) } },
  why: {
    role: 'viewer',
    replicas: 'leader',
    routes: { why: body({ subject: name, service: name.optional() }) },
  },
  getImpact: {
    role: 'viewer',
    replicas: 'merged',
    routes: {
      impact: body({
        cluster: name,
        limit: z.int().min(0).max(100_000),
        strict: z.boolean().optional(),
      }),
    },
  },
  getServiceUse: { role: 'viewer', replicas: 'leader', routes: { serviceUse: body({ id: name }) } },
  // Like the self-checks, it takes no address from the caller.
  tryAddresses: {
    role: 'viewer',
    replicas: 'leader',
    routes: { tryAddresses: body({ services: z.array(name).max(1000), site: name }) },
  },
  suggest: { role: 'viewer', routes: { suggest: body({ text: name }) } },
  plan: {
    role: 'viewer',
    routes: { plan: body({ rules: rulesText.optional() }) },
  },
  getRules: { role: 'viewer', routes: { rules: empty } },
  previewRules: {
    role: 'viewer',
    routes: { previewRules: body({ rules: rulesText, sharing: sharing.optional() }) },
  },
  applyRules: {
    role: 'administrator',
    routes: { applyRules: body({ expectedVersion: name, rules: rulesText }) },
  },
  getCalls: { role: 'viewer', replicas: 'merged' },
  getRequestedCalls: { role: 'viewer', replicas: 'leader' },
  planCalls: { role: 'viewer', routes: { planCalls: { schema: callsChange } } },
  changeCalls: {
    role: 'administrator',
    routes: { changeCalls: body({ change: callsChange, expectedVersion: name }) },
  },
  planCompatibility: { role: 'viewer', routes: { compatibility: body({ level: name }) } },
  listDifferences: {
    role: 'viewer',
    replicas: 'leader',
    routes: {
      differences: body({
        cluster: name,
        except: z.array(name).max(100),
        limit: z.int().min(0).max(10_000),
      }),
    },
  },

  listHeld: { role: 'viewer', routes: { held: body({ cluster: name }) } },
  reviewHeld: { role: 'viewer', replicas: 'leader', routes: { reviewHeld: body(heldPage) } },
  listHeldCopies: {
    role: 'viewer',
    replicas: 'leader',
    routes: { heldCopies: body({ ...heldPage, originServiceId: name }) },
  },
  approve: {
    role: 'operator',
    routes: {
      approve: mapped(z.strictObject({ selection }), (given) => selectionMessage(given.selection)),
    },
  },
  keep: {
    role: 'operator',
    routes: {
      keep: mapped(z.strictObject({ selection, untilMs: z.number().optional() }), (given) => ({
        ...given,
        selection: selectionMessage(given.selection),
      })),
    },
  },
  pause: {
    role: 'operator',
    routes: {
      pause: body({
        cluster: name,
        untilMs: z.number().optional(),
        direction: z.enum(pauseDirections).optional(),
      }),
    },
  },
  resume: { role: 'operator', routes: { resume: body({ cluster: name }) } },
  quarantine: {
    role: 'operator',
    routes: { quarantine: body({ cluster: name, action: z.enum(['plan', 'start', 'end']) }) },
  },
  stopWaiting: { role: 'operator', routes: { stopWaiting: empty } },
  closeSite: {
    role: 'administrator',
    routes: {
      // An empty name would withdraw all copies, which only the command line offers.
      retire: body({ cluster: name.min(1), action: z.enum(['plan', 'close', 'reopen']) }),
      undoWithdraw: mapped(empty.schema, () => ({ cluster: '', action: 'reopen' })),
    },
  },

  listMoves: { role: 'viewer', routes: { moves: empty } },
  getMove: {
    role: 'viewer',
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
    role: 'administrator',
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
    role: 'administrator',
    routes: {
      finishMove: mapped(z.strictObject({ ...endMove, except }), (given) => ({
        ...given,
        except: given.except ?? [],
      })),
    },
  },
  cancelMove: { role: 'administrator', routes: { cancelMove: body(endMove) } },

  listMembers: { role: 'viewer' },
  query: {
    role: 'viewer',
    routes: {
      query: mapped(z.strictObject({ service: name, instance: name }), (given) => ({
        ...given,
        timeoutMs: 0,
        limit: 0,
      })),
    },
  },
  leave: {
    role: 'administrator',
    // For a planned absence, all copies may have to be written again with longer leases.
    routes: { leave: body({ forMs: z.number().positive().optional() }) },
  },
  forceLeave: {
    role: 'operator',
    routes: { forceLeave: body({ node: name, prune: z.boolean() }) },
  },
  keys: {
    role: 'administrator',
    routes: { keys: body({ operation: z.enum(['list', 'install', 'use', 'remove']), key: name }) },
  },

  invite: {
    role: 'administrator',
    routes: { invite: mapped(empty.schema, () => ({ addresses: [] })) },
  },
  joinPool: {
    role: 'administrator',
    routes: { joinPool: body({ code: name, leavePool: z.boolean().optional() }) },
  },
  expel: {
    role: 'administrator',
    routes: { expel: body({ site: name, removeCopies: z.boolean() }) },
  },
  renameSite: {
    role: 'administrator',
    routes: { renameSite: body({ name, dryRun: z.boolean() }) },
  },
  secure: {
    role: 'administrator',
    routes: { secure: body({ finish: z.boolean() }) },
  },

  getCluster: { role: 'viewer', routes: { cluster: empty } },
  transferLeader: { role: 'operator', routes: { transferLeader: body({ to: name.optional() }) } },
  removeReplica: { role: 'administrator' },
  getReplicaSetup: { role: 'viewer', routes: { replicaSetup: empty } },
  inviteReplicas: {
    role: 'administrator',
    routes: { inviteReplicas: mapped(empty.schema, () => ({ addresses: [] })) },
  },
  switchToCluster: { role: 'administrator', routes: { switchToCluster: empty } },
  cancelReplicas: { role: 'administrator', routes: { cancelReplicas: empty } },

  listActivity: {
    role: 'viewer',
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
    role: 'viewer',
    replicas: 'merged',
    routes: {
      incidents: body({
        cluster: name,
        limit: z.int().min(1).max(1000),
        troubles: z.boolean(),
        allKinds: z.boolean().optional(),
      }),
    },
  },
  streamLogs: {
    role: 'viewer',
    stream: true,
    routes: {
      logs: mapped(
        z.strictObject({ level: name, part: name, tail: z.int().min(0).max(10_000) }),
        (given) => ({ ...given, follow: true }),
      ),
    },
  },
  runDiagnostics: {
    role: 'viewer',
    stream: true,
    routes: { diagnostics: body({ checks: z.array(name).max(100) }) },
  },

  getConfig: { role: 'viewer', routes: { config: empty } },
  validateConfig: {
    role: 'administrator',
    routes: { validateConfig: body({ changes }) },
  },
  testWebhooks: { role: 'administrator', routes: { testWebhooks: body({ changes }) } },
  applyConfig: {
    role: 'administrator',
    routes: { applyConfig: body({ expectedVersion: name, changes }) },
  },
  rollBackConfig: {
    role: 'administrator',
    routes: { rollBackConfig: body({ expectedVersion: name }) },
  },

  whoAmI: { role: 'viewer', routes: { whoAmI: empty } },
  listTokens: { role: 'administrator', routes: { tokens: empty } },
  createToken: {
    role: 'administrator',
    routes: { createToken: body({ name, role: name, forMs: z.number().positive().optional() }) },
  },
  withdrawToken: { role: 'administrator', routes: { withdrawToken: body({ name }) } },
  makeUiLink: { role: 'viewer' },

  changeDemo: { role: 'operator', routes: { changeDemo: body({ action: z.enum(demoActions) }) } },
  shutdown: { role: 'administrator' },
  restart: {
    role: 'administrator',
    routes: { restart: { ...empty, toResponse: () => null } },
  },
  accept: {
    role: 'administrator',
    routes: { accept: body({ dryRun: z.boolean(), peer: name.optional() }) },
  },
  probeAddress: {
    role: 'administrator',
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
