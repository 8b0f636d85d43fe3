// Delays and drops packets, also on kernels without `tc netem`. It creates a TUN device, and writes back later what is
// routed into it (arguments: device, delay in milliseconds, loss in percent). Prints a line once the device exists.

import { execFileSync } from 'node:child_process';
import { openSync, read, writeSync } from 'node:fs';
import { promisify } from 'node:util';

const [device = '', delayMs, lossPercent] = process.argv.slice(2);
const tun = openSync('/dev/net/tun', 'r+');
// Node has no ioctl. This is TUNSETIFF with IFF_TUN | IFF_NO_PI.
const attach =
  'my $request = pack("Z16 s x22", $ARGV[0], 0x1001); ioctl(STDIN, 0x400454ca, $request) or die $!';
execFileSync('perl', ['-e', attach, device], { stdio: [tun, 'inherit', 'inherit'] });
console.log(device);

// A parent that crashes sends no signal, but its pipe closes. A normal exit would wait for the next packet.
process.stdin.once('end', () => process.kill(process.pid, 'SIGKILL')).resume();

for (;;) {
  const packet = Buffer.allocUnsafe(2_048);
  const { bytesRead } = await promisify(read)(tun, packet, 0, packet.length, null);
  if (Math.random() * 100 < Number(lossPercent)) continue;
  setTimeout(() => writeSync(tun, packet, 0, bytesRead), Number(delayMs));
}
