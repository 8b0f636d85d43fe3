// Checks that peers can reach the address that we advertise.

import {
  ok,
  skipped,
  warn,
  fail,
  type Check,
  type CheckContext,
  type CheckFinding,
} from '../check.ts';
import { isWildcard, splitAddress } from '../../../config/addresses.ts';
import { hostPort, isLoopback } from '../../../support/address.ts';
import {
  hostAddresses,
  isInOwnSubnet,
  isOwnAddress,
  listensAt,
} from '../../../support/host-addresses.ts';
import { boundAddresses, needsNoPort } from './ports.ts';

export const advertiseAddress: Check = {
  id: 'advertise-address',
  async run(context) {
    if (context.advertise === undefined && needsNoPort(context))
      return skipped('doctor.text.advertise-dials-out');
    const { advertise, bind, joinAddresses, running, isLocal = false } = context;
    const advertised = advertise ?? bind;
    const address = hostPort(advertised.host, advertised.port);
    if (isWildcard(advertised.host)) {
      if (advertise !== undefined) {
        return fail('doctor.text.advertise-none', 'doctor.remedy.advertise', { address });
      }
      const chosen = await chosenAddress(context);
      return chosen === undefined
        ? warn('doctor.text.advertise-offline', 'doctor.remedy.advertise-offline')
        : ofOwnAddress(context, chosen);
    }
    if (!isOwnAddress(advertised.host)) {
      if (advertise === undefined) {
        return fail('doctor.text.bind-address-foreign', 'doctor.remedy.bind-address-foreign', {
          address,
        });
      }
      // Behind NAT this is intended. In our own subnet, it is more likely a former address from DHCP.
      return running?.hadAdvertised === true || isInOwnSubnet(advertised.host)
        ? warn('doctor.text.advertise-foreign', 'doctor.remedy.advertise-foreign', { address })
        : ok('doctor.text.advertise-foreign', { address });
    }
    if (!isLoopback(advertised.host)) return ofOwnAddress(context, address);
    const peer = [
      ...joinAddresses.map((text) => splitAddress(text).host),
      ...(running?.members ?? []).map((member) => member.address),
    ].find((host) => !isLoopback(host));
    if (peer !== undefined) {
      return fail('doctor.text.advertise-loopback', 'doctor.remedy.advertise', { address, peer });
    }
    if (isLocal) return warn('health.text.pool-local', 'health.remedy.pool-local');
    if (joinAddresses.length > 0) return skipped('doctor.text.advertise-local', { address });
    return warn('doctor.text.advertise-lonely', 'doctor.remedy.advertise', { address });
  },
};

function ofOwnAddress(context: CheckContext, address: string): CheckFinding {
  const { host } = splitAddress(address);
  const { rpc } = boundAddresses(context);
  // A port that is bound to one address announces that one.
  if (!isWildcard(rpc.host) || listensAt(rpc.host, host))
    return ok('doctor.text.advertise', { address });
  return warn('errors.invite.not-listening.text', 'errors.invite.not-listening.remedy', {
    address: hostPort(host, rpc.port),
    bind: hostPort(rpc.host, rpc.port),
    all: hostPort('::', rpc.port),
  });
}

/** What a daemon that listens on all addresses advertises, or would; `undefined` without a network. */
async function chosenAddress({
  bind,
  joinAddresses,
  running,
}: CheckContext): Promise<string | undefined> {
  const own = running?.members.find(({ name }) => name === running.node);
  const host = own?.address ?? (await hostAddresses(joinAddresses))[0]?.address;
  if (host === undefined || isLoopback(host) || !isOwnAddress(host)) return undefined;
  return hostPort(host, own?.port ?? bind.port);
}
