// What the desktop shell finds at addresses: :30100 and :8848 are registries, :30190 a gossip port, :30191 an RPC port, and
// every port is free to listen at but 1. Every invitation is from shanghai.

import type { DesktopHandlers } from '../../../proto/ipc/contract.ts';

export const fakeProbes: Pick<
  DesktopHandlers,
  'probeRegistry' | 'probeJoin' | 'probeListen' | 'probeInvitation'
> = {
  probeRegistry: async ({ address }) => {
    if (!address.startsWith('http')) {
      return { ok: false, found: 'nothing', detail: { address } };
    }
    if (address.includes(':8848')) {
      return { ok: true, found: 'nacos', detail: { version: '3.0.2', login: 'needed', tookMs: 9 } };
    }
    return address.includes(':30100')
      ? {
          ok: true,
          found: 'servicecenter',
          detail: { version: '2.3.0', login: 'none', services: 214, instances: 1_412, tookMs: 12 },
        }
      : { ok: false, found: 'nothing', detail: { reason: 'connect ECONNREFUSED' } };
  },
  probeJoin: async ({ address }) => {
    const [host = '', port = ''] = address.split(':');
    const place = { host, port: Number(port) };
    if (port === '30190') return { ok: true, found: 'gossip', detail: { ...place, tookMs: 4 } };
    if (port === '30191') return { ok: false, found: 'rpc-port', detail: place };
    return { ok: false, found: 'nothing', detail: { ...place, reason: 'connect ECONNREFUSED' } };
  },
  probeListen: async ({ address }) =>
    address.endsWith(':1')
      ? { ok: false, found: 'in-use', detail: {} }
      : { ok: true, found: 'free', detail: {} },
  probeInvitation: async () => ({
    ok: true,
    found: 'site',
    detail: { site: 'shanghai', address: '10.0.0.11:30191', validMs: 23 * 3_600_000 },
  }),
};
