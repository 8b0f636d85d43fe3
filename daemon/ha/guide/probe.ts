// Gathers the facts that the checks before the switch need, from this machine and from the two others.

import { status, type ServiceError } from '@grpc/grpc-js';
import { createServer } from 'node:net';
import { errorMessage } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import type { NewMachine } from '../../../proto/gen/syncer/control/v1/replicas.ts';
import type { Config } from '../../config/schema.ts';
import { readTags } from '../../mesh/directory/tags.ts';
import { credentialsFor } from '../../mesh/transport/certificates.ts';
import { callPool } from '../../mesh/trust/call.ts';
import type { ClosedPool } from '../../mesh/trust/closed-pool.ts';
import type { StandbyService } from '../../mesh/trust/site-service.ts';
import { hostPort } from '../../support/address.ts';
import { listenOn } from '../../support/listen.ts';
import { tcpProbe } from '../../support/tcp-probe.ts';
import { findEtcd } from '../etcd-member/binary.ts';
import { grpcReason } from '../../support/grpc-reason.ts';
import { isHandshakeFailure } from '../../support/handshake.ts';
import type { MachineFacts, SwitchFacts } from './checks.ts';
import { importedSites, type GuideParts } from './parts.ts';

const readTimeoutMs = 5_000;
/** A machine writes its configuration, and perhaps etcd, before it answers. */
const changeTimeoutMs = 20_000;
const attempts = 3;

/** Returns the other machines of this site: those in the pool, and those that have used an invitation. */
export function findMachines({ config, closedPool, gossip, syncers }: GuideParts): NewMachine[] {
  const members = syncers().filter(({ name }) => name !== gossip.node);
  const present = members.filter((one) => one.status !== 'left').map(({ name }) => name);
  // After the switch, `syncer replicas forget` decides who is gone.
  const invited =
    config.mode === 'single' ? (closedPool?.inviter.replicaInvitations.used ?? []) : [];
  const names = new Set([...present, ...invited]);
  return [...names].sort().map((node) => {
    const member = members.find(({ name }) => name === node);
    const tags = member && readTags(member);
    if (member === undefined || tags === undefined) {
      return { node, address: '', state: 'joining', version: '' };
    }
    return {
      node,
      address: hostPort(member.address, tags.rpcPort),
      state: member.status === 'alive' ? 'arrived' : 'away',
      version: tags.version ?? '',
    };
  });
}

/** Calls another syncer of this site. Repeats that, because a replica hangs up on a caller that is slow to speak. */
export async function callMachine<Name extends keyof StandbyService>(
  pool: ClosedPool,
  { address }: NewMachine,
  name: Name,
  request: Parameters<typeof callPool<Name>>[1],
): ReturnType<typeof callPool<Name>> {
  const timeoutMs = name === 'reportReadiness' ? readTimeoutMs : changeTimeoutMs;
  for (let attempt = 1; ; attempt += 1) {
    const credentials = credentialsFor(pool, pool.site);
    try {
      return await callPool(name, request, { address, credentials, timeoutMs });
    } catch (error) {
      if (attempt === attempts || (error as ServiceError).code !== status.UNAVAILABLE) throw error;
    }
  }
}

/** Keeps the port of the etcd member open while `run` runs. Rejects with `listen.…`. */
export async function whileListening<Result>(
  config: Config,
  run: () => Promise<Result>,
): Promise<Result> {
  const server = createServer((socket) => socket.destroy());
  const at = { host: config.gossip.bind.host, port: config.cluster.port };
  await listenOn(server, at, '--cluster-port');
  try {
    return await run();
  } finally {
    await new Promise((resolve) => server.close(resolve));
  }
}

/** Returns the function that gathers the facts. Calls at the same time share one attempt, since it opens a port. */
export function createProbe(parts: GuideParts): () => Promise<SwitchFacts> {
  const { config } = parts;
  let running: Promise<SwitchFacts> | undefined;

  const gather = async (): Promise<SwitchFacts> => {
    const own = {
      node: parts.gossip.node,
      version: parts.version,
      settings: settingsProblem(parts),
      sites: importedSites(parts),
    };
    const ask = (etcdPort: number): Promise<MachineFacts[]> =>
      Promise.all(findMachines(parts).map((machine) => askMachine(parts, machine, etcdPort)));
    if (config.cluster.etcd.length > 0) return { ...own, etcd: undefined, machines: await ask(0) };

    const { port, etcdBinary } = config.cluster;
    let etcdVersion: string | undefined;
    let programError: string | undefined;
    let portError: string | undefined;
    try {
      etcdVersion = (await findEtcd(etcdBinary)).version;
    } catch (error) {
      programError = errorMessage(error);
    }
    const machines = await whileListening(config, () => ask(port)).catch(() => {
      portError = hostPort(config.gossip.bind.host, port);
      return ask(0);
    });
    return { ...own, etcd: { port, version: etcdVersion, programError, portError }, machines };
  };
  return () => (running ??= gather().finally(() => (running = undefined)));
}

async function askMachine(
  { closedPool, syncers }: GuideParts,
  machine: NewMachine,
  etcdPort: number,
): Promise<MachineFacts> {
  const member = syncers().find(({ name }) => name === machine.node);
  const tags = member && readTags(member);
  const known = { ...machine, etcdVersion: tags?.etcd ?? '' };
  if (closedPool === undefined || member?.status !== 'alive' || tags === undefined) {
    return { ...known, readiness: undefined };
  }
  const at = { host: member.address, port: tags.clusterPort };
  const [answer, probed] = await Promise.all([
    callMachine(closedPool, machine, 'reportReadiness', { etcdPort }).then(
      (readiness) => ({ readiness }),
      (error: unknown) => ({
        readiness: undefined,
        handshakeFailure: [grpcReason(error)].find(isHandshakeFailure),
      }),
    ),
    tags.etcd === undefined ? 'open' : tcpProbe(at),
  ]);
  const closedEtcdPort = probed === 'open' ? undefined : hostPort(at.host, at.port);
  return { ...known, ...answer, closedEtcdPort };
}

function settingsProblem({ configAccess }: GuideParts): SwitchFacts['settings'] {
  const mode = configAccess.view().values.find(({ key }) => key === 'mode');
  if (mode?.locked === true) return { reason: 'mode-locked', detail: mode.source };
  const { problems, restartKeys, waiting, rules } = configAccess.status();
  const [problem] = problems;
  if (problem !== undefined) {
    return { reason: 'file', detail: new SyncerError(problem.code, problem.parameters).message };
  }
  if (waiting > 0 || rules?.doubt !== undefined) return { reason: 'rules-wait', detail: '' };
  const keys = restartKeys.filter((key) => key !== 'mode');
  return keys.length === 0 ? undefined : { reason: 'restart-due', detail: keys.join(', ') };
}
