// Several addresses of one registry: one is in use, and the others are asked in turn when it cannot be
// reached or is silent. The one that answers is in use from then on.

import { probeHost, watchHost, type HostWatch } from './host-probe.ts';
import { isAway, type RegistryError } from '../result.ts';

export interface FailoverEvents {
  /** A connection was refused or cut, or another address answers now. `isSilence`: the host has only stopped answering. */
  interrupted(detail: string, isSilence?: boolean): void;
  /** A read was answered. */
  answered(): void;
}

export interface Failover<A> {
  /** The address in use. */
  readonly address: A;
  /**
   * Returns the first useful answer, or the last failure. Rejects if `send` does. `silence` is aborted if the host
   * turns out to be silent: pass it to `exchange`, which then stops. With `only`, no other address is tried, but the
   * call ends early if that host is silent and another one answers.
   */
  ask<R extends { readonly kind: 'ok' } | RegistryError>(
    use: 'read' | 'write' | 'watch',
    send: (address: A, silence?: AbortSignal) => Promise<R>,
    only?: A,
  ): Promise<R | RegistryError>;
}

/** Returns the failover over `addresses`, of which `first` is in use; `nameOf` names one for people. */
export function createFailover<A extends string | { readonly origin: string }>(
  first: A,
  addresses: readonly A[],
  nameOf: (address: A) => string,
  events: FailoverEvents,
): Failover<A> {
  let current = first;
  const move = (from: A, to: A, isSilence = false): void => {
    if (current !== from || from === to) return;
    current = to;
    events.interrupted(`from ${nameOf(from)} to ${nameOf(to)}`, isSilence);
  };
  const originOf = (address: A): string => (typeof address === 'string' ? address : address.origin);
  const watches = new Map<A, HostWatch>();
  for (const address of addresses.length > 1 ? addresses : []) {
    const others = addresses.filter((each) => originOf(each) !== originOf(address));
    const findOther = async (): Promise<A | undefined> => {
      const results = await Promise.all(others.map((each) => probeHost(originOf(each))));
      return others[results.indexOf('answers')];
    };
    watches.set(
      address,
      watchHost(originOf(address), findOther, (next) => move(address, next, true)),
    );
  }

  return {
    get address() {
      return current;
    },
    async ask(use, send, only) {
      if (only !== undefined) {
        const watch = watches.get(only);
        return watch?.silence ?? watch?.attend((silence) => send(only, silence)) ?? send(only);
      }
      const left = new Set(addresses);
      let address = current;
      for (;;) {
        left.delete(address);
        const asked = address;
        const watch = watches.get(asked);
        const answer = await (watch?.attend((silence) => send(asked, silence)) ?? send(asked));
        const next: A | undefined = left.has(current) ? current : [...left][0];
        if (next === undefined || !mayAskAnother(use, answer)) {
          if (answer.kind === 'failed') {
            const { interrupts, detail } = answer.failure;
            const silence = watch?.silence;
            const isSilence = silence?.kind === 'failed' && silence.failure.detail === detail;
            if (interrupts) events.interrupted(detail, isSilence);
          } else if (answer.kind === 'refused' && isAway(answer)) {
            // A proxy keeps our connections when the server behind it ends, so this is the only sign of that.
            events.interrupted('a proxy has no server behind it');
          } else if (!isUnavailable(answer)) {
            if (!left.has(current)) move(current, asked);
            if (use === 'read' && (answer.kind === 'ok' || answer.status < 500)) events.answered();
          }
          return answer;
        }
        address = next;
      }
    },
  };
}

/** A write that may have been carried out is not repeated elsewhere. The writer decides after a new read. */
function mayAskAnother(
  use: 'read' | 'write' | 'watch',
  answer: { readonly kind: 'ok' } | RegistryError,
): boolean {
  if (answer.kind !== 'failed') return isUnavailable(answer, use === 'write' ? [503] : undefined);
  return answer.failure.code === 'unreachable' && (use !== 'write' || !answer.failure.sent);
}

/** A proxy without the server behind it, or a server that is only starting. */
function isUnavailable(
  answer: { readonly kind: 'ok' } | RegistryError,
  statuses: readonly number[] = [502, 503, 504],
): boolean {
  return answer.kind === 'refused' && statuses.includes(answer.status);
}
