// Tries one other site: both ports of each of its syncers, their certificates and their clocks.

import { connect } from 'node:net';
import { textOf, type TextValue } from '../../../proto/status/health.ts';
import type { Text } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { MessageKey } from '../../../proto/text/translate.ts';
import { shellWord } from '../../../proto/text/typed-text.ts';
import type { SyncerAddress } from '../../mesh/directory/addresses.ts';
import type { ClockOffset } from '../../mesh/replication/probe.ts';
import { splitAddress } from '../../config/addresses.ts';
import { isHandshakeFailure } from '../../support/handshake.ts';
import type { CheckFinding, OtherSite, SiteProbes } from './check.ts';

/** How long a port has to accept a connection, and then to answer. */
export const probeTimeoutMs = 4_000;
const clockToleranceMs = 2_000;

export interface SiteFinding extends CheckFinding {
  /** `undefined` if that cannot be found out. */
  readonly answers: boolean | undefined;
}

type ProbeFailure =
  | 'unreachable'
  | 'silent'
  | 'certificate'
  | 'handshake'
  | 'not-syncer'
  | 'other-site'
  | 'gossip-closed'
  | 'gossip-refused'
  | 'gossip-udp'
  | 'clock';

/** These need a change of the settings. The others may pass by themselves. */
const failing: ReadonlySet<ProbeFailure> = new Set([
  'certificate',
  'handshake',
  'not-syncer',
  'other-site',
]);

interface SyncerFinding {
  readonly answers: boolean;
  readonly failures: readonly { readonly kind: ProbeFailure; readonly values: Values }[];
  readonly clock: ClockOffset | undefined;
}

type Values = Readonly<Record<string, TextValue>>;

export async function probeSite(site: OtherSite, probes: SiteProbes): Promise<SiteFinding> {
  const { cluster, syncers, stream } = site;
  if (syncers.length === 0 && stream === undefined) {
    const remedy = textOf('doctor.remedy.peer-unknown', { cluster });
    return { answers: false, status: 'warn', text: textOf('doctor.text.peer-unknown'), remedy };
  }
  const found = await Promise.all(syncers.map((syncer) => probeSyncer(site, syncer, probes)));
  const answers = stream !== undefined || found.some((one) => one.answers);
  const failures = found.flatMap((one) => one.failures);
  const worst = failures.find(({ kind }) => failing.has(kind)) ?? failures[0];
  if (worst === undefined) {
    return { answers, status: 'ok', text: okText(site, found, probes), remedy: undefined };
  }
  const texts = problemTexts(failures);
  const isStopped = site.hasLeft === true && !answers;
  if (isStopped) texts.unshift(textOf('doctor.text.peer-left'));
  if (stream !== undefined && !found.some((one) => one.answers)) {
    texts.push(textOf('doctor.text.peer-indirect'));
  }
  return {
    answers,
    status: failing.has(worst.kind) && stream === undefined ? 'fail' : 'warn',
    text: joined(texts),
    // Whatever answers in place of a stopped syncer, such as a proxy, says nothing about its certificates.
    remedy: isStopped
      ? textOf('health.remedy.peer-stopped', { subject: shellWord(cluster) })
      : textOf(remedies[worst.kind], { cluster }),
  };
}

/** Ports that cannot be reached for the same reason share one sentence. */
function problemTexts(failures: SyncerFinding['failures']): Text[] {
  const groups = Map.groupBy(failures, ({ kind, values }, index) =>
    kind === 'unreachable' || (kind === 'gossip-closed' && values.udp !== 'yes')
      ? values.detail
      : index,
  );
  return [...groups.values()].flatMap((group) => {
    const addresses = (wanted: ProbeFailure): string =>
      group
        .flatMap(({ kind, values: { address } }) =>
          kind === wanted && typeof address === 'string' ? address : [],
        )
        .join(', ');
    const [rpc, gossip] = [addresses('unreachable'), addresses('gossip-closed')];
    if (rpc === '' || gossip === '') {
      return group.map(({ kind, values }) => textOf(`doctor.trouble.${kind}`, values));
    }
    return textOf('doctor.trouble.all-ports', {
      rpc,
      gossip,
      detail: group[0]?.values.detail ?? '',
    });
  });
}

/** Returns several sentences, at least one, as one text. */
export function joined(texts: readonly Text[]): Text {
  return texts.reduce((first, second) => textOf('doctor.text.both', { first, second }));
}

const remedies: Readonly<Record<ProbeFailure, MessageKey>> = {
  unreachable: 'doctor.remedy.peer-unreachable',
  silent: 'health.route-remedy.stalled',
  certificate: 'doctor.remedy.peer-certificate',
  handshake: 'health.route-remedy.handshake',
  'not-syncer': 'doctor.remedy.peer-address',
  'other-site': 'doctor.remedy.peer-address',
  'gossip-closed': 'doctor.remedy.peer-gossip',
  'gossip-udp': 'doctor.remedy.peer-gossip',
  'gossip-refused': 'doctor.remedy.peer-gossip-key',
  clock: 'doctor.remedy.clock',
};

async function probeSyncer(
  { cluster, stream }: OtherSite,
  syncer: SyncerAddress,
  probes: SiteProbes,
): Promise<SyncerFinding> {
  const { rpc: address, tls } = syncer;
  const [gossipProblem, answer] = await Promise.all([
    probeGossip(syncer, probes),
    connectError(address).then(async (detail) =>
      detail === undefined
        ? probes.rpc(cluster, syncer)
        : ({ kind: 'unreachable', detail } as const),
    ),
  ]);
  const failed = (kind: ProbeFailure, detail = ''): SyncerFinding => ({
    answers: false,
    clock: undefined,
    failures: [{ kind, values: { address, detail } }, ...gossipProblem],
  });
  if (answer.kind === 'unreachable') return failed('unreachable', answer.detail);
  if (answer.kind === 'silent') return failed('silent');
  if (answer.kind === 'refused') {
    if (isHandshakeFailure(answer.detail)) return failed('handshake', answer.detail);
    return failed(tls ? 'certificate' : 'not-syncer', answer.detail);
  }
  if ((answer.cluster ?? cluster) !== cluster) return failed('other-site', answer.cluster);
  // Heartbeats measure more exactly than a single request with its handshake.
  const clock = stream?.clock ?? answer.clock;
  const { offsetMs = 0, errorMs = 0 } = clock ?? {};
  const skew = {
    offset: { durationMs: Math.abs(offsetMs) },
    direction: offsetMs > 0 ? 'ahead' : 'behind',
  };
  const isOff = Math.abs(offsetMs) - errorMs > clockToleranceMs;
  const clockProblem = isOff ? [{ kind: 'clock', values: skew } as const] : [];
  return { answers: true, clock, failures: [...gossipProblem, ...clockProblem] };
}

async function probeGossip(
  { node, gossip: address }: SyncerAddress,
  { ping }: SiteProbes,
): Promise<SyncerFinding['failures']> {
  if (address === undefined) return [];
  const [detail, pinged] = await Promise.all([connectError(address), ping?.(node, address)]);
  const udp = pinged === undefined ? 'untried' : pinged.udp ? 'yes' : 'no';
  if (detail !== undefined) return [{ kind: 'gossip-closed', values: { address, detail, udp } }];
  if (pinged?.tcp === false) return [{ kind: 'gossip-refused', values: { address } }];
  return udp === 'no' ? [{ kind: 'gossip-udp', values: { address } }] : [];
}

function okText({ syncers }: OtherSite, found: readonly SyncerFinding[], probes: SiteProbes): Text {
  if (syncers.length === 0) return textOf('doctor.text.peer-indirect');
  const bounds = found.flatMap(({ clock }) =>
    clock ? [Math.abs(clock.offsetMs) + clock.errorMs] : [],
  );
  const hasGossip = syncers.some(({ gossip }) => gossip !== undefined);
  return textOf('doctor.text.peer', {
    addresses: syncers.map(({ rpc }) => rpc).join(', '),
    tls: syncers.every(({ tls }) => tls) ? 'yes' : 'no',
    gossip: !hasGossip ? 'none' : probes.ping === undefined ? 'tcp' : 'both',
    clock: bounds.length === found.length ? 'known' : 'unknown',
    offset: { durationMs: Math.max(1, ...bounds) },
  });
}

/** Returns why no TCP connection can be opened, or `undefined` if one can. */
function connectError(address: string): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket = connect({
      ...splitAddress(address),
      signal: AbortSignal.timeout(probeTimeoutMs),
    });
    socket.once('connect', () => {
      socket.destroy();
      resolve(undefined);
    });
    socket.on('error', ({ code, message }: NodeJS.ErrnoException) =>
      resolve(code === 'ABORT_ERR' ? 'ETIMEDOUT' : (code ?? message)),
    );
  });
}
