// Sends a call to the server in use, tells the server set how that went, and repeats it at another server where that
// is safe.

import type { Clock } from '../../support/clock.ts';
import { isAway, type RegistryError } from '../result.ts';
import { faultOf, isServerError, type Fault } from '../servers/fault.ts';
import { ServerSet } from '../servers/server-set.ts';
import { nameOf, originOf, type HttpAddress } from './addresses.ts';
import { probeHost, watchHost, type HostWatch } from './host-probe.ts';

export interface FailoverEvents {
  /** A connection was refused or cut, or another address answers now. `isSilence`: the server was only silent or slow. */
  interrupted(detail: string, isSilence?: boolean): void;
  /** A read was answered. */
  answered(): void;
}

/** A `lookup` is a read for the writer, whose answer says nothing about the informer's gaps. */
type Purpose = 'read' | 'lookup' | 'write';
type Outcome = { readonly kind: 'ok' } | RegistryError;
/** `abandoned` is aborted if the server is silent or no longer in use. Pass it to `exchange`, which then stops. */
type Send<A, R> = (address: A, abandoned?: AbortSignal) => Promise<R>;

export interface Failover<A> {
  readonly servers: ServerSet<A>;
  /** Returns the first useful answer, or else a failure. Rejects if `send` does. */
  ask<R extends Outcome>(purpose: Purpose, send: Send<A, R>): Promise<R | RegistryError>;
  /** Tries no other server. The call ends early if this one is abandoned, and is not sent if it is known to hang. */
  askOnly<R extends Outcome>(address: A, send: Send<A, R>): Promise<R | RegistryError>;
}

export interface FailoverOptions<A> {
  readonly addresses: readonly [A, ...A[]];
  readonly events: FailoverEvents;
  /** Closes all connections to a server. */
  disconnect(address: A): void;
  readonly clock?: Clock | undefined;
}

/** A firewall or a rate limit before one server answers with these. */
const refusals = [403, 405, 429];
const silentHost: Fault = { kind: 'unreachable', detail: 'the host does not answer' };
const hanging: RegistryError = {
  kind: 'failed',
  failure: { code: 'timeout', interrupts: false, sent: false, detail: 'the server hangs' },
};

export function createFailover<A extends HttpAddress>(options: FailoverOptions<A>): Failover<A> {
  const { addresses, events, clock } = options;
  const watches = new Map<A, HostWatch>();
  const servers: ServerSet<A> = new ServerSet<A>({
    addresses,
    nameOf,
    clock,
    left(from, fault) {
      events.interrupted(
        `from ${nameOf(from)} to ${nameOf(servers.current)}`,
        fault === silentHost || !['unreachable', 'errors'].includes(fault.kind),
      );
      if (fault !== silentHost) watches.get(from)?.abandon(`${nameOf(from)} is no longer in use`);
    },
    repointed(address, detail) {
      options.disconnect(address);
      if (address === servers.current) events.interrupted(detail);
    },
  });
  for (const address of addresses.length > 1 ? addresses : []) {
    const findOther = async (): Promise<A | undefined> => {
      const all = [servers.current, ...servers.others()];
      const others = all.filter((each) => originOf(each) !== originOf(address));
      const results = await Promise.all(others.map((each) => probeHost(originOf(each))));
      return others[results.indexOf('answers')];
    };
    const switchTo = (next: A): void => servers.move(address, next, silentHost);
    watches.set(address, watchHost(originOf(address), findOther, switchTo));
  }

  const attempt: Failover<A>['askOnly'] = (address, send) =>
    watches.get(address)?.attend((abandoned) => send(address, abandoned)) ?? send(address);

  const reportInterruption = (address: A, error: RegistryError): void => {
    // Leaving a server was the interruption. The calls that were waiting there only repeat it.
    if (address !== servers.current) return;
    if (error.kind === 'failed') {
      const { interrupts, detail } = error.failure;
      const silence = watches.get(address)?.silence;
      const isSilence = silence?.kind === 'failed' && silence.failure.detail === detail;
      if (interrupts) events.interrupted(detail, isSilence);
      // A proxy keeps our connections when the server behind it ends, so this is the only sign of that.
    } else if (isAway(error)) events.interrupted('a proxy has no server behind it');
  };

  /** The servers that have refused a write, by status. What all of them refuse is not the fault of one. */
  const refusedAt = new Map(refusals.map((status) => [status, new Set<A>()]));
  const refusalIn = (answer: Outcome, address: A): Fault | undefined => {
    if (answer.kind !== 'refused') return undefined;
    const refusing = refusedAt.get(answer.status)?.add(address).size ?? Infinity;
    return refusing < addresses.length ? faultOf(answer) : undefined;
  };

  /** Where there is no server, any other is better. One that answers badly is only left for a sound one. */
  const candidatesAfter = (error: RegistryError): readonly (A | undefined)[] => [
    servers.current,
    ...(isAway(error) ? servers.others() : [servers.replacementFor(faultOf(error))]),
  ];

  return {
    servers,
    async askOnly(address, send) {
      return (
        watches.get(address)?.silence ?? (servers.hangs(address) ? hanging : attempt(address, send))
      );
    },
    async ask(purpose, send) {
      let failures: Map<A, RegistryError> | undefined;
      for (let address = servers.current; ;) {
        const ended = purpose === 'write' ? servers.beginWrite(address) : undefined;
        const answer = await attempt(address, send).finally(ended);
        if (!isServerError(answer)) {
          const atCurrent = failures?.get(servers.current);
          if (atCurrent !== undefined) servers.move(servers.current, address, faultOf(atCurrent));
          if (purpose === 'write') servers.wrote(address, refusalIn(answer, address));
          else if (purpose === 'read') events.answered();
          return answer;
        }
        // The writer decides after a new read. Even a proxy's 503 may come after the server has got the request.
        if (purpose === 'write' && (answer.kind === 'refused' || answer.failure.sent)) {
          reportInterruption(address, answer);
          servers.wrote(address, faultOf(answer));
          return answer;
        }
        const tried = (failures ??= new Map<A, RegistryError>()).set(address, answer);
        const error = tried.get(servers.current) ?? answer;
        const next = candidatesAfter(error).find((each) => each !== undefined && !tried.has(each));
        if (next === undefined) {
          reportInterruption(servers.current, error);
          for (const [each, failure] of tried) servers.failed(each, faultOf(failure));
          return error;
        }
        address = next;
      }
    },
  };
}
