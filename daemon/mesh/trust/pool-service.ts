// The two sets of answers behind the gate: for members, and for callers that have at most an invitation.

import { Metadata, type Server, type ServiceError } from '@grpc/grpc-js';
import type { handleUnaryCall, UntypedHandleCall } from '@grpc/grpc-js';
import { Buffer } from 'node:buffer';
import { toServiceError } from '../../../proto/control/error-transport.ts';
import {
  PoolServiceService,
  type DescribeRequest,
  type DescribeResponse,
  type DismissRequest,
  type HandOverRequest,
  type JoinRequest,
  type JoinResponse,
  type Knowledge as PoolState,
  type PreviewRequest,
  type PreviewResponse,
  type ReadinessRequest,
  type SiteTokens,
} from '../../../proto/gen/syncer/pool/v1/pool.ts';
import type { Logger } from '../../support/logger.ts';
import { endStatus, replicationService } from '../replication/grpc-service.ts';
import type { Transport } from '../transport/transport.ts';
import type { Identity } from '../transport/types.ts';
import type { ClosedPool } from './closed-pool.ts';
import { describePool, type SiteFacts } from './describe.ts';
import { expulsionProof, ownProof, takeProof } from './proof.ts';
import { answerTokens, type TokenList } from './shared-tokens.ts';
import type { StandbyService } from './site-service.ts';

/** The trailer that tells an expelled site who expelled it. */
export const expulsionTrailer = 'syncer-expulsion-bin';

interface PoolServiceOptions {
  readonly pool: ClosedPool;
  readonly transport: Transport;
  readonly tokens: TokenList;
  readonly facts: () => SiteFacts;
  readonly logger: Logger;
}

/** `mesh/member-calls.ts` and `mesh/replica-queries.ts` answer queries. */
const { query: _, queryReplica: __, ...memberMethods } = PoolServiceService;

export function servePool(options: PoolServiceOptions): void {
  options.transport.serve({
    members: (server) => serveMembers(server, options),
    outsiders: (server) => serveOutsiders(server, options),
  });
}

/** Accepts invitations, and tells all other callers why they are refused. */
function serveOutsiders(server: Server, options: PoolServiceOptions): void {
  const { pool, transport, facts, logger } = options;
  server.addService(PoolServiceService, {
    join: ((call, callback) => {
      const { site } = call.request;
      // The port opens before gossip has started, and without its address the new site would never find us.
      pool.located
        .then(() => pool.inviter.admit(call.request, hostOf(call.getPeer())))
        .then(
          (answer) => {
            logger.info({ site }, `${site} has joined the pool`);
            callback(null, answer);
          },
          (error: unknown) => callback(toServiceError(error)),
        );
    }) satisfies handleUnaryCall<JoinRequest, JoinResponse>,
    preview: ((call, callback) => {
      try {
        callback(null, pool.inviter.preview(call.request.secret, hostOf(call.getPeer())));
      } catch (error) {
        callback(toServiceError(error));
      }
    }) satisfies handleUnaryCall<PreviewRequest, PreviewResponse>,
    describe: ((call, callback) => {
      pool.located
        .then(() => describePool(pool, call.request, facts))
        .then(
          (answer) => callback(null, answer),
          (error: unknown) => callback(toServiceError(error)),
        );
    }) satisfies handleUnaryCall<DescribeRequest, DescribeResponse>,
    exchange: ((call, callback) => {
      takeProof(pool, call.request.statements);
      // The caller may be a member that this heir does not know yet, and that expects the lost one here.
      if (pool.roster.isTakingOver(pool.root))
        callback(null, { statements: ownProof(pool), keys: [], digest: '' });
      else callback(refusal(pool, transport.callerAt(call.getPeer()).identity));
    }) satisfies handleUnaryCall<PoolState, PoolState>,
    shareTokens: ((call, callback) => {
      callback(refusal(pool, transport.callerAt(call.getPeer()).identity));
    }) satisfies handleUnaryCall<SiteTokens, SiteTokens>,
  });
  const refuse = (call: {
    getPeer(): string;
    emit(name: 'error', error: unknown): unknown;
  }): void => {
    const reason =
      transport.callerAt(call.getPeer()).identity?.refused ?? 'no certificate of this pool';
    call.emit('error', endStatus({ code: 'unknown-cluster', reason }));
  };
  const { subscribe, push, lookup } = replicationService;
  server.addService(
    { subscribe, push, lookup },
    {
      subscribe: refuse as UntypedHandleCall,
      push: refuse as UntypedHandleCall,
      lookup: ((call, callback) => {
        const reason =
          transport.callerAt(call.getPeer()).identity?.refused ?? 'no certificate of this pool';
        callback(endStatus({ code: 'unknown-cluster', reason }));
      }) satisfies handleUnaryCall<unknown, unknown>,
    },
  );
}

function serveMembers(server: Server, { pool, transport, tokens }: PoolServiceOptions): void {
  /** Answers only the syncers of this site. */
  const withinSite =
    <Request, Response>(
      answer: (request: Request, root: string) => Response | Promise<Response>,
    ): handleUnaryCall<Request, Response> =>
    (call, callback) => {
      const { identity } = transport.callerAt(call.getPeer());
      if (identity?.site !== pool.site) {
        callback(refusal(pool, { root: '', site: undefined, refused: 'not of this site' }));
        return;
      }
      Promise.resolve(call.request)
        .then((request) => answer(request, identity.root))
        .then(
          (response) => callback(null, response),
          (error: unknown) => callback(toServiceError(error)),
        );
    };
  const isTrusted = (root: string): boolean => !pool.roster.untrustedBy(pool.root).includes(root);
  const standby = (): StandbyService => {
    if (pool.siteService === undefined) throw new Error('this syncer is still starting');
    return pool.siteService.standby;
  };

  server.addService(memberMethods, {
    join: ((_call, callback) => {
      callback(toServiceError(new Error('a member needs no invitation')));
    }) satisfies handleUnaryCall<JoinRequest, JoinResponse>,
    exchange: ((call, callback) => {
      const { request } = call;
      const caller = transport.callerAt(call.getPeer()).identity;
      // While the pool is being closed, some callers have no certificate yet. They must not get its keys.
      if (caller?.site === undefined) {
        callback(refusal(pool, caller));
        return;
      }
      pool.learn(request);
      const { digest } = pool;
      const isSame = request.digest === digest;
      if (isSame) pool.inviter.caughtUp();
      callback(null, isSame ? { statements: [], keys: [], digest } : pool.sharedState);
    }) satisfies handleUnaryCall<PoolState, PoolState>,
    shareTokens: withinSite((asked: SiteTokens, root) =>
      answerTokens(tokens, asked, isTrusted(root)),
    ),
    reportReadiness: withinSite((asked: ReadinessRequest) => standby().reportReadiness(asked)),
    handOver: withinSite((asked: HandOverRequest, root) =>
      standby().handOver(asked, isTrusted(root)),
    ),
    dismiss: withinSite((asked: DismissRequest) => standby().dismiss(asked)),
  });
}

function hostOf(address: string): string {
  return address.slice(0, address.lastIndexOf(':'));
}

function refusal({ roster }: ClosedPool, caller: Identity | undefined): ServiceError {
  const metadata = new Metadata();
  const proof = caller === undefined ? undefined : roster.expelled.get(caller.root);
  // A removed machine would withdraw the copies of a new site that has its name, and so maybe its registry.
  const isNameReused =
    proof?.dismissal === 'removed' && roster.has(roster.admissionOf(proof.root)?.site ?? '');
  if (proof !== undefined && !isNameReused) {
    for (const signed of expulsionProof(roster, proof))
      metadata.add(expulsionTrailer, Buffer.from(JSON.stringify(signed)));
  }
  const reason = caller?.refused ?? 'no certificate of this pool was shown';
  return Object.assign(new Error(reason), endStatus({ code: 'unknown-cluster', reason }), {
    metadata,
  });
}
