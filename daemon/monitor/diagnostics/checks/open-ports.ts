// Warns about ports that are open to others without keys or certificates. Anyone who can reach them
// may read what is exported.

import { hostPort, isLoopback } from '../../../support/address.ts';
import { ok, warn, type Check } from '../check.ts';

export const openPorts: Check = {
  id: 'open-ports',
  async run({ bind, rpc, guarded }) {
    const open = [
      ...(guarded.gossip || isLoopback(bind.host) ? [] : [hostPort(bind.host, bind.port)]),
      ...(guarded.rpc || isLoopback(rpc.host) ? [] : [hostPort(rpc.host, rpc.port)]),
    ];
    if (guarded.gossip && guarded.rpc) return ok('doctor.text.open-ports');
    if (open.length === 0) return ok('doctor.text.open-ports-here');
    const values = { addresses: open.join(', ') };
    return warn('doctor.text.open-ports-unguarded', 'doctor.remedy.open-ports', values);
  },
};
