// Checks that the addresses we listen on belong to this machine.

import { lookup } from 'node:dns/promises';
import { fail, ok, type Check } from '../check.ts';
import { hostPort } from '../../../support/address.ts';
import { isOwnAddress } from '../../../support/host-addresses.ts';

export const bindAddress: Check = {
  id: 'bind-address',
  async run({ bind, rpc }) {
    const areOwn = await Promise.all([bind, rpc].map(({ host }) => resolvesToOwn(host)));
    const foreign = [bind, rpc].find((_, index) => areOwn[index] === false);
    const values = { bind: hostPort(bind.host, bind.port), rpc: hostPort(rpc.host, rpc.port) };
    if (foreign === undefined) return ok('doctor.text.bind-address', values);
    return fail('doctor.text.bind-address-foreign', 'doctor.remedy.bind-address-foreign', {
      address: hostPort(foreign.host, foreign.port),
    });
  },
};

/** A server that is given a name listens on its first address. */
function resolvesToOwn(host: string): Promise<boolean> {
  return lookup(host).then(
    ({ address }) => isOwnAddress(address),
    () => false,
  );
}
