// Every field of an instance at Consul. `Port`, `Ports` and `SocketPath` exclude each other, so there are three.

import { startConsul } from '../../consul/consul-server.ts';
import { consulMissing } from '../../servers/servers.ts';
import { get, send, type FieldCase } from './pair.ts';

const registrations = [
  {
    ID: 'quotes-1',
    Name: 'quotes',
    Address: '192.0.2.7',
    Port: 9000,
    Tags: ['primary', 'v=2'],
    Meta: { version: '1.2.3', team: 'blue' },
    TaggedAddresses: {
      grpc: { Address: 'grpc://192.0.2.7:9000', Port: 9000 },
      http: { Address: 'http://192.0.2.7:8000', Port: 8000 },
      wan: { Address: '203.0.113.7', Port: 443 },
      lan_ipv6: { Address: '2001:db8::7', Port: 9000 },
    },
    Weights: { Passing: 10, Warning: 2 },
    EnableTagOverride: true,
    Locality: { Region: 'north', Zone: 'north-1' },
    Connect: { Native: true },
    Check: { TTL: '1h', Status: 'warning' },
  },
  {
    Name: 'ports',
    Address: '192.0.2.8',
    Ports: [
      { Name: 'http', Port: 8080, Default: true },
      { Name: 'grpc', Port: 9090 },
    ],
  },
  { Name: 'socket', SocketPath: '/run/socket.sock' },
];

interface Entry {
  readonly Node: { readonly Meta: Record<string, string> };
  readonly Service: Record<string, unknown>;
  readonly Checks: readonly { readonly Status: string }[];
}

export const consul: FieldCase = {
  kind: 'consul',
  missing: consulMissing,
  named: {
    Locality: 'Locality',
    Connect: 'Connect',
    Ports: 'grpc:9090',
    SocketPath: 'SocketPath',
    rack: 'Node.Meta',
    warns: 'Checks.Status',
  },
  exempt: {
    'identifies the entry': ['ID', 'CreateIndex', 'ModifyIndex', 'PeerName'],
    'only agents read it': ['EnableTagOverride'],
    'belongs to the mesh': ['Proxy', 'TaggedAddresses.consul-virtual'],
  },
  async start(own) {
    const servers = [
      own(await startConsul({ flags: ['-node-meta=rack:r7'] })),
      own(await startConsul()),
    ] as const;
    return {
      sites: servers.map(({ url }) => ({ address: url })),
      async register() {
        for (const each of registrations)
          await send('PUT', `${servers[0].url}/v1/agent/service/register`, each);
      },
      async read(side) {
        const find = async (name: string) =>
          (await get<Entry[]>(`${servers[side].url}/v1/health/service/${name}`))[0]!;
        const { Node, Service, Checks } = await find('quotes');
        const { Ports, Port: defaultPort } = (await find('ports')).Service;
        const { SocketPath } = (await find('socket')).Service;
        const warns = Checks.some(({ Status }) => Status === 'warning');
        return { ...Service, Ports, defaultPort, SocketPath, rack: Node.Meta.rack, warns };
      },
    };
  },
};
