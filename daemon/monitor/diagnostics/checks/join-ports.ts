// Checks that the join addresses lead to gossip ports, directly or through an RPC port. People also enter the
// address of a registry.

import { isIP } from 'node:net';
import { askGossipPort, type PortAnswer } from '../../../../proto/probes/gossip-port.ts';
import { fail, ok, skipped, type Check, type CheckContext } from '../check.ts';
import { splitAddress } from '../../../config/addresses.ts';
import { hostPort } from '../../../support/address.ts';
import { isOwnAddress } from '../../../support/host-addresses.ts';
import { needsNoPort } from './ports.ts';

export const joinPorts: Check = {
  id: 'join-ports',
  async run(context) {
    if (context.joinAddresses.length === 0) return skipped('doctor.text.join-ports-none');
    if (needsNoPort(context)) return skipped('doctor.text.join-ports-dials-out');
    const joinAddresses = context.joinAddresses.filter((address) => !isSilentOwn(address, context));
    if (joinAddresses.length === 0) return skipped('doctor.text.join-ports-own');
    const answers = await Promise.all(
      joinAddresses.map(async (address) => ({
        address,
        answer: await askGossipPort(splitAddress(address)),
      })),
    );
    for (const { address, answer } of answers) {
      switch (answer.kind) {
        case 'rpc-port':
          return fail('errors.join.rpc-port.text', 'errors.join.rpc-port.remedy', { address });
        case 'http':
          return fail('errors.join.http-port.text', 'errors.join.http-port.remedy', { address });
        case 'unreachable':
          return fail('errors.join.unreachable.text', 'errors.join.unreachable.remedy', {
            address: gossipOf(answer) ?? address,
            detail: answer.detail,
          });
        case 'gossip':
        case 'silent': // A pool with encryption answers nobody without its key.
          break;
      }
    }
    for (const { address, answer } of answers) {
      const gossip = gossipOf(answer);
      if (gossip !== undefined) return ok('doctor.text.join-ports-rpc', { address, gossip });
    }
    return ok('doctor.text.join-ports', { addresses: joinAddresses.join(', ') });
  },
};

function gossipOf({ redirect }: PortAnswer): string | undefined {
  return redirect && hostPort(redirect.host, redirect.port);
}

/** Three replicas may all join by the same address, which is that of one of them. It answers once that one runs. */
function isSilentOwn(address: string, { bind, rpc, advertise, running }: CheckContext): boolean {
  const { host, port } = splitAddress(address);
  if (running !== undefined) return false;
  if (host === advertise?.host && port === advertise.port) return true;
  return [bind.port, rpc.port].includes(port) && isIP(host) !== 0 && isOwnAddress(host);
}
