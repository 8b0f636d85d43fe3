// The answer for copies that are called through the pool: their chain is tried now.

import type { Text, WhyAnswer } from '../../../proto/gen/syncer/control/v1/control.ts';
import { textOf } from '../../../proto/status/health.ts';
import type { CallFailure, CallGateway } from '../../model/calls.ts';
import { because } from '../../model/reason.ts';
import { serviceTitle } from '../../model/service.ts';
import { hostPort } from '../../support/address.ts';
import { isHandshakeFailure } from '../../support/handshake.ts';
import type { CallChain, CalledSite, InstanceRow, Queries } from '../../sync/types.ts';
import { answer, isReachable, type Answer } from './answer.ts';
import type { WhyFacts } from './facts.ts';
import { answerFromInstances } from './present.ts';

export interface ChainSources {
  readonly gateway: Pick<CallGateway, 'portState' | 'try' | 'probe'> | undefined;
  readonly chainsOf: (row: InstanceRow) => readonly CallChain[];
  readonly nowMs: number;
}

/** Any viewer may ask, and each attempt is a connection at another site. */
const limits = { instances: 8, endpoints: 4 };

export interface Attempt {
  readonly steps: string[];
  readonly result: string;
  readonly failedStep?: number;
  /** Whether the address of the copy has led to this syncer. */
  readonly isOwnPort?: boolean;
  /** Set if consumers cannot make this call. */
  readonly problem?: Answer;
}

/** Returns `undefined` if no instance has a chain. `answer` is set if a service cannot be called at all. */
export async function tryChains(
  facts: WhyFacts,
  { chainsOf, nowMs, gateway }: ChainSources,
): Promise<
  (Pick<WhyAnswer, 'chain' | 'probe'> & { readonly answer: Answer | undefined }) | undefined
> {
  const all = facts.instances.map((row) => ({ row, chains: chainsOf(row) }));
  const tried = await Promise.all(
    all
      .filter(({ chains }) => chains.length > 0)
      .sort((a, b) => Number(isUp(b.row)) - Number(isUp(a.row)))
      .slice(0, limits.instances)
      .map(async ({ row, chains }) => {
        const asked = chains.find(
          ({ local }) => local !== undefined && local.port === facts.question.address?.port,
        );
        const chosen = asked === undefined ? chains.slice(0, limits.endpoints) : [asked];
        const attempts = await Promise.all(
          chosen.map((chain) => tryChain(row, chain, gateway, facts.cluster)),
        );
        return { row, attempts, problem: attempts[0]?.problem };
      }),
  );
  const hasOtherWay = (name: string): boolean => {
    const instances = [
      ...all.filter(({ chains }) => chains.length === 0),
      ...tried.filter(({ problem }) => problem === undefined),
    ].flatMap(({ row }) => (row.key.name === name ? row : []));
    return isReachable(answerFromInstances({ ...facts, instances })?.code ?? '');
  };
  const broken = tried.find(
    ({ row, problem }) => problem !== undefined && !hasOtherWay(row.key.name),
  );
  const attempts = tried.flatMap((each) => each.attempts);
  const shown =
    broken?.attempts[0] ??
    attempts.find(({ failedStep }) => failedStep !== undefined) ??
    attempts[0];
  if (shown === undefined) return undefined;
  const { steps, failedStep, result, problem, isOwnPort = false } = shown;
  const chain = steps.join(' → ');
  const text =
    failedStep === undefined
      ? textOf('why.chain.works', { chain, address: steps[0] ?? '', isOwnPort: String(isOwnPort) })
      : textOf('why.chain.fails', {
          chain,
          step: steps[failedStep] ?? '',
          isSaid: String(broken !== undefined),
          cause: problem?.sentence ?? '',
        });
  return {
    answer: broken?.problem,
    chain: { steps, failedStep },
    probe: { result, address: steps[0] ?? '', atMs: nowMs, text },
  };
}

async function tryChain(
  row: InstanceRow,
  chain: CallChain,
  gateway: ChainSources['gateway'],
  own: string,
): Promise<Attempt> {
  const { local, destination, original, obstacle } = chain;
  const { site } = destination;
  const values = { service: serviceTitle(row.key), site };
  const start = local === undefined ? [] : [hostPort(local.host, local.port)];
  const stepsBy = (relays: readonly string[]) => [...start, own, ...relays, site, original];
  const blocked =
    obstacle && answer('call-blocked', { ...values, reason: obstacle }, 'show-calls', site);
  if (local === undefined || gateway?.portState(local.port) !== 'open') {
    const closed = answer('call-port', values, 'show-calls', site);
    const problem = local === undefined || gateway === undefined ? (blocked ?? closed) : closed;
    return { steps: stepsBy([]), result: 'no-port', failedStep: 0, problem };
  }
  const trial = await gateway.try(destination);
  if (trial.failure === undefined) {
    const steps = stepsBy(trial.relays);
    const result = await gateway.probe(local);
    if (result === 'refused' || result === 'silent') {
      const reason = because('pool-address-dead', { address: hostPort(local.host, local.port) });
      const problem = answer('call-blocked', { ...values, reason }, 'show-calls', site);
      return { steps, result, failedStep: 0, problem };
    }
    return {
      steps,
      result: 'open',
      isOwnPort: result === 'own',
      ...(blocked && { problem: blocked }),
    };
  }
  const failure = causeOf(trial.failure, chain);
  const { code } = failure;
  const isOnWay = [own, ...trial.relays, site].includes(failure.site);
  const steps = stepsBy(isOnWay ? trial.relays : [...trial.relays, failure.site]);
  const isInstance = code === 'refused' || code === 'silent' || code === 'unresolved';
  const isUnable = /^reason\.pool-(unsupported|mirrored|unconfirmed|not-exported)$/.test(
    obstacle?.key ?? '',
  );
  const verb = code === 'not-allowed' || code === 'not-listed' ? 'allow-there' : 'show-calls';
  return {
    steps,
    result: code,
    failedStep: isInstance ? steps.length - 1 : steps.indexOf(failure.site),
    problem:
      (isUnable ? blocked : undefined) ??
      answer('call-fails', { ...values, ...failureTexts(failure) }, verb, site),
  };
}

export function failureTexts({
  code,
  site,
  detail,
}: CallFailure): Record<'failure' | 'remedy', Text> {
  // A failed handshake has no code of its own on the wire.
  if (code === 'no-route' && isHandshakeFailure(detail)) {
    return {
      failure: textOf('calls.handshake', { site, detail }),
      remedy: textOf('health.route-remedy.handshake'),
    };
  }
  return {
    failure: textOf(`calls.failure.${code}`, { site }),
    remedy: textOf(`calls.remedy.${code}`, { site }),
  };
}

/** A site that allows nothing runs no gateway, so its consent says more. */
function causeOf(failure: CallFailure, { obstacle, destination }: CallChain): CallFailure {
  const code = (['not-allowed', 'not-listed', 'forbidden'] as const).find(
    (each) => obstacle?.key === `reason.pool-${each}`,
  );
  const isVague = failure.code === 'no-gateway' || failure.code === 'not-allowed';
  return code !== undefined && isVague && failure.site === destination.site
    ? { ...failure, code }
    : failure;
}

/** Tries one copy of each called site. An instance that is dead says nothing about the way, so others are tried then. */
export async function trySites(
  engine: Pick<Queries, 'importedCalls' | 'instances' | 'callChains'>,
  gateway: ChainSources['gateway'],
  own: string,
): Promise<Attempt[]> {
  const trySite = async ({ site }: CalledSite): Promise<Attempt[]> => {
    const chains = [...engine.instances({ cluster: site })]
      .flatMap((row) =>
        engine
          .callChains(row)
          .slice(0, 1)
          .map((chain) => ({ row, chain })),
      )
      .filter(({ chain }) => chain.isAllowed !== false)
      .sort((a, b) => Number(isUp(b.row)) - Number(isUp(a.row)));
    let last: Attempt | undefined;
    for (const { row, chain } of chains.slice(0, limits.instances)) {
      last = await tryChain(row, chain, gateway, own);
      if (last.failedStep !== last.steps.length - 1) break;
    }
    return last === undefined ? [] : [last];
  };
  return (await Promise.all(engine.importedCalls()?.sites.map(trySite) ?? [])).flat();
}

function isUp({ instance, state }: InstanceRow): boolean {
  return instance.status === 'UP' && state !== 'left-out';
}
