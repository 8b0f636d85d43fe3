// Checks the rules of Windows Firewall. Asking our own ports proves nothing, because a machine does not filter
// connections to itself. So on other systems the result is "not checked".

import { thisHost, type Host } from '../../../../proto/service/host.ts';
import { isLoopback } from '../../../support/address.ts';
import { fail, ok, skipped, warn, type Check } from '../check.ts';
import { readFirewall, type Port, type FirewallVerdict } from '../windows-firewall.ts';
import { boundAddresses, needsNoPort } from './ports.ts';

export function firewall(host: Host = thisHost(), program = process.execPath): Check {
  return {
    id: 'firewall',
    async run(context) {
      const { bind, rpc } = boundAddresses(context);
      const exposed: readonly Port[] = [
        { protocol: 'TCP' as const, ...bind },
        { protocol: 'UDP' as const, ...bind },
        { protocol: 'TCP' as const, ...rpc },
      ].filter((listener) => !isLoopback(listener.host));
      if (exposed.length === 0) return skipped('doctor.text.firewall-local');
      if (needsNoPort(context)) return skipped('doctor.text.firewall-dials-out');

      const verdictOn = host.platform === 'win32' ? await readFirewall(program, host) : undefined;
      if (verdictOn === undefined) {
        const ports = { gossip: String(bind.port), rpc: String(rpc.port) };
        return skipped('doctor.text.firewall-unchecked', ports);
      }
      const portsThatAre = (verdict: FirewallVerdict): string =>
        exposed
          .filter((port) => verdictOn(port) === verdict)
          .map(({ protocol, port }) => `${protocol} ${port}`)
          .join(', ');
      const blocked = portsThatAre('blocked');
      if (blocked !== '') {
        const values = { ports: blocked, program };
        return fail('doctor.text.firewall-blocked', 'doctor.remedy.firewall-blocked', values);
      }
      const unruled = portsThatAre('no-rule');
      if (unruled !== '') {
        const values = { ports: unruled, program };
        return warn('doctor.text.firewall-no-rule', 'doctor.remedy.firewall-no-rule', values);
      }
      return portsThatAre('allowed') === ''
        ? ok('doctor.text.firewall-off')
        : ok('doctor.text.firewall-allowed');
    },
  };
}
