import { expect, it } from 'vitest';
import { parseBsdRoute, parseLinuxRoutes, parseWindowsRoutes } from './default-route.ts';

it('takes the default route with the lowest metric on Linux', () => {
  const rows = [
    'Iface Destination Gateway Flags RefCnt Use Metric Mask MTU Window IRTT',
    'tun0 00000000 0100080A 0003 0 0 0 00000080 0 0 0',
    'docker0 000011AC 00000000 0001 0 0 0 0000FFFF 0 0 0',
    'wlan0 00000000 0101A8C0 0003 0 0 600 00000000 0 0 0',
    'eth0 00000000 0100000A 0003 0 0 100 00000000 0 0 0',
  ].map((row) => row.replaceAll(' ', '\t'));
  expect(parseLinuxRoutes(rows.join('\n'))).toBe('eth0');
  expect(parseLinuxRoutes(rows.slice(0, 3).join('\n'))).toBeUndefined();
});

it('takes the active route with the lowest metric on Windows, in any language', () => {
  const rows = [
    'Netzwerkziel    Netzwerkmaske          Gateway    Schnittstelle Metrik',
    '          0.0.0.0          0.0.0.0      192.168.1.1     192.168.1.23     35',
    '          0.0.0.0          0.0.0.0   Auf Verbindung         10.8.0.2     26',
    'Ständige Routen:',
    '          0.0.0.0          0.0.0.0         10.9.9.1       1',
  ];
  expect(parseWindowsRoutes(rows.join('\r\n'))).toBe('10.8.0.2');
  expect(parseWindowsRoutes(rows.slice(0, 2).join('\r\n'))).toBe('192.168.1.23');
  expect(parseWindowsRoutes(rows.slice(3).join('\r\n'))).toBeUndefined();
});

it('takes the interface on macOS', () => {
  const output = '   route to: default\n    gateway: 192.168.1.1\n  interface: en0\n';
  expect(parseBsdRoute(output)).toBe('en0');
  expect(parseBsdRoute('route: writing to routing socket: not in table\n')).toBeUndefined();
});
